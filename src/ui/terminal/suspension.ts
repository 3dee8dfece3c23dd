/**
 * Handles Ctrl-Z in raw mode: the process stops as the shell expects, and sets up the terminal again when it
 * continues.
 */

/**
 * Restores the terminal, stops the process, and sets up the terminal again once the process continues.
 * Without a shell, that is at once.
 */
export function suspend(leave: () => void, enter: () => void, stop: () => void = stopGroup): void {
  leave();
  stop();
  setImmediate(enter);
}

/**
 * Stops the whole process group, as the terminal would: `npm start`, for example, waits for a child process.
 */
function stopGroup(): void {
  process.kill(0, 'SIGTSTP');
}

/** Stops only this process, for a signal that was sent to it alone. */
function stopAlone(): void {
  process.kill(process.pid, 'SIGTSTP');
}

/** How to restore and set up the terminal. Both may be called repeatedly. */
interface Terminal {
  readonly leave: () => void;
  readonly enter: () => void;
}

/** Like `suspend`, but also handles SIGTSTP and SIGCONT from other processes. */
export class Suspension {
  private isClosed = false;

  constructor(
    private readonly terminal: Terminal,
    /** How to stop this process; by default with its whole process group. */
    private readonly stop?: () => void,
  ) {
    process.on('SIGTSTP', this.stopped);
    process.on('SIGCONT', this.resumed);
  }

  /** Returns at once; later code runs when the process continues. */
  suspend(): void {
    // Without a listener, the signal has its default effect.
    process.removeListener('SIGTSTP', this.stopped);
    suspend(this.terminal.leave, this.resumed, this.stop);
  }

  close(): void {
    this.isClosed = true;
    process.removeListener('SIGTSTP', this.stopped);
    process.removeListener('SIGCONT', this.resumed);
  }

  private readonly stopped = (): void => {
    process.removeListener('SIGTSTP', this.stopped);
    suspend(this.terminal.leave, this.resumed, this.stop ?? stopAlone);
  };

  /** The shell may have changed the terminal, even after a SIGSTOP, which cannot be handled. */
  private readonly resumed = (): void => {
    if (this.isClosed) return;
    if (!process.listeners('SIGTSTP').includes(this.stopped)) process.on('SIGTSTP', this.stopped);
    this.terminal.enter();
  };
}
