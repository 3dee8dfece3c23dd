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

/** A shell resets the terminal when a job stops. Node does not notice, and skips a mode that it believes is set. */
export function renewRawMode(input: NodeJS.ReadStream): void {
  if (!input.isRaw) return;
  input.setRawMode(false);
  input.setRawMode(true);
}

/** Renews raw mode whenever the process continues after a stop. Returns a function that ends this. */
export function keepRawMode(input: NodeJS.ReadStream): () => void {
  const renew = (): void => renewRawMode(input);
  process.on('SIGCONT', renew);
  return () => void process.removeListener('SIGCONT', renew);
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
    this.listen();
  }

  /** Returns at once; later code runs when the process continues. */
  suspend(): void {
    this.stopListening();
    suspend(this.terminal.leave, this.resumed, this.stop);
  }

  close(): void {
    this.isClosed = true;
    this.stopListening();
  }

  private listen(): void {
    process.on('SIGTSTP', this.stopped);
    process.on('SIGCONT', this.resumed);
  }

  /** SIGTSTP then has its default effect, and SIGCONT does not set up the terminal a second time. */
  private stopListening(): void {
    process.removeListener('SIGTSTP', this.stopped);
    process.removeListener('SIGCONT', this.resumed);
  }

  private readonly stopped = (): void => {
    this.stopListening();
    suspend(this.terminal.leave, this.resumed, this.stop ?? stopAlone);
  };

  /** The shell may have changed the terminal, even after a SIGSTOP, which cannot be handled. */
  private readonly resumed = (): void => {
    if (this.isClosed) return;
    if (!process.listeners('SIGTSTP').includes(this.stopped)) this.listen();
    this.terminal.enter();
  };
}
