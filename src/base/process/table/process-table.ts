/** What the system says of its processes. `system-table.ts` chooses the implementation. */

/** `ended` includes zombies: dead processes that their parent has not yet reaped. */
export type ProcessState = 'running' | 'paused' | 'ended';

export interface ProcessRow {
  readonly pid: number;
  readonly parent: number;
  readonly group: number;
  readonly state: ProcessState;
  /** It has been terminated, but the kernel is still closing its files and sockets. */
  readonly isEnding: boolean;
  /** In ticks since the boot from /proc, and in Unix milliseconds from `ps`. It tells a process from another that gets its pid. */
  readonly start: number;
  /** The same time, as files record it. */
  readonly startTime: string;
  /** Only from /proc: the first 15 bytes of the name of its executable file. */
  readonly name?: string;
  /** Only from /proc: it ignores hangups and Ctrl-C, but not SIGTERM, as after `nohup COMMAND &`. */
  readonly isShielded?: boolean;
  /** Only from /proc: null while it runs, and 0 if no signal has ended it. */
  readonly endingSignal?: number | null;
}

/** What this user may not see is empty. macOS hides the variables of its own programs. */
export interface Invocation {
  readonly words: readonly string[];
  /** Each has the form `NAME=value`. */
  readonly variables: readonly string[];
}

export interface ListedProcess extends ProcessRow {
  invocation(): Invocation;
  /** Its variables in one text, which is quicker to search. From `ps`, that begins with the command line. */
  environment(): string;
}

/** A TCP port of this machine, and a process that is connected to it or listens on it. */
export interface PortUse {
  readonly pid: number;
  readonly port: number;
}

/** As the side that has accepted it sees it. */
export interface TcpConnection {
  readonly localAddress: string;
  readonly localPort: number;
  readonly remoteAddress: string;
  readonly remotePort: number;
}

/** It never connects to a port. If the system does not answer, a method throws `NO_PROCESS_TABLE`, and never returns an empty result. */
export interface ProcessTable {
  /** It answers without waiting for another program. */
  readonly isInstant: boolean;
  /** Null if the process does not exist, or if this user may not see it. */
  rowOf(pid: number): ProcessRow | null;
  /** `rowOf` may block or be slightly out of date. Right after this call, it does neither for these processes. It never rejects. */
  refresh?(pids: readonly number[]): Promise<void>;
  /** For code that cannot wait. Spaces or zero bytes separate the words. */
  commandLines(): readonly { readonly pid: number; readonly line: string }[];
  /** All processes. To save work, those of `earlier` that still exist may be returned as they are. */
  list(earlier?: readonly ListedProcess[]): Promise<readonly ListedProcess[]>;
  /** A caller that polls passes the same `lookups` each time. Connections that it has already got may then be left out. */
  connectionsOf(pids: readonly number[], lookups?: Map<string, number>): Promise<readonly PortUse[]>;
  /** `lsof` does not show the listeners of other users. */
  listenersNamed(program: RegExp): Promise<readonly PortUse[]>;
  isListenedOn(port: number): Promise<boolean>;
  /** For each, the uid of whoever has its other end open. Null if nobody here has, or if this user may not see that. It never blocks. */
  usersAtOtherEnds(connections: readonly TcpConnection[]): Promise<readonly (number | null)[]>;
  /** The path of the file that each process has open at the descriptor. Only a system that hides environments needs it. */
  openFiles?(pids: readonly number[], descriptor: number): Promise<ReadonlyMap<number, string>>;
}

export function stateOfLetter(letter: string): ProcessState {
  if (letter === 'Z' || letter === 'X') return 'ended';
  return letter === 'T' || letter === 't' ? 'paused' : 'running';
}
