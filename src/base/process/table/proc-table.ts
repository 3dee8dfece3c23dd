/** The table of processes on Linux, read from /proc. */
import { existsSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { attempt } from '../../errors/user-error.js';
import { usersAtOtherEnds } from './proc-socket-users.js';
import {
  type Invocation,
  type ListedProcess,
  type PortUse,
  type ProcessRow,
  type ProcessTable,
  stateOfLetter,
} from './process-table.js';

/** Two of the process flags of Linux (`PF_EXITING` and `PF_SIGNALED` in `sched.h`). */
const EXITING_FLAGS = 0x4 | 0x400;
/** The bits of signals in a mask. */
const [HANGUP_AND_INTERRUPT, KILL, TERMINATE] = [0b11, 1 << 8, 1 << 14];
/** Two states of a TCP socket. */
const [ESTABLISHED, LISTEN] = ['01', '0A'];
const STARTING_MS_MAX = 1000;

export const procTable: ProcessTable = {
  isInstant: true,
  rowOf,
  commandLines: () => allPids().map((pid) => ({ pid, line: commandLineOf(pid) })),
  list,
  connectionsOf,
  listenersNamed,
  usersAtOtherEnds,
  isListenedOn: async (port) =>
    tcpSockets().some(({ localPort, state }) => state === LISTEN && localPort === port),
};

function allPids(): readonly number[] {
  return readdirSync('/proc').map(Number).filter(Number.isInteger);
}

/** Undefined if the process has ended, or if this user may not see the file. */
function read(pid: number, name: string): string | undefined {
  return attempt(() => readFileSync(`/proc/${pid}/${name}`, 'utf8'));
}

function rowOf(pid: number): ProcessRow | null {
  const text = read(pid, 'stat');
  return text ? parseStat(text) : null;
}

/** Reads `/proc/PID/stat` (see proc_pid_stat(5)). */
export function parseStat(text: string): ProcessRow {
  // The second field is the name in parentheses, which may contain anything.
  const nameEnd = text.lastIndexOf(')');
  const fields = text.slice(nameEnd + 2).split(' ');
  const number = (at: number): number => Number(fields[at]);
  const state = stateOfLetter(fields[0] ?? '');
  // The main thread may exit before the others, which keep the files and sockets of the process open.
  const hasThreadsLeft = state === 'ended' && number(17) > 1;
  return {
    pid: Number.parseInt(text, 10),
    name: text.slice(text.indexOf('(') + 1, nameEnd),
    parent: number(1),
    group: number(2),
    state: hasThreadsLeft ? 'running' : state,
    // A process that was killed gets the flags only when it next runs. Until then, the signal is pending.
    isEnding: hasThreadsLeft || (number(6) & EXITING_FLAGS) !== 0 || (number(28) & KILL) !== 0,
    start: number(19),
    startTime: fields[19] ?? '',
    isShielded: (number(30) & (HANGUP_AND_INTERRUPT | TERMINATE)) === HANGUP_AND_INTERRUPT,
    endingSignal: fields[0] === 'Z' ? number(49) & 0x7f : null,
  };
}

async function list(earlier: readonly ListedProcess[] = []): Promise<readonly ListedProcess[]> {
  const byPid = new Map(earlier.map((one) => [one.pid, one]));
  return allPids().flatMap((pid) => byPid.get(pid) ?? listed(pid) ?? []);
}

function listed(pid: number): ListedProcess | null {
  const row = rowOf(pid);
  return row && { ...row, invocation: () => invocationOf(pid), environment: () => environmentOf(pid) };
}

/**
 * It is empty for a moment while the process starts a program, even after spawning has returned, so this waits for that moment to pass.
 * Threads of the kernel and ended processes have no command line either, but they also have no program.
 */
function commandLineOf(pid: number): string {
  const deadline = performance.now() + STARTING_MS_MAX;
  for (;;) {
    const line = read(pid, 'cmdline');
    if (line !== '' || !existsSync(`/proc/${pid}/exe`) || performance.now() >= deadline) return line ?? '';
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
  }
}

/** An environment may really be empty. The kernel sets it together with the command line, so that shows when to look again. */
function environmentOf(pid: number): string {
  const text = read(pid, 'environ');
  return (text === '' ? commandLineOf(pid) && read(pid, 'environ') : text) ?? '';
}

function invocationOf(pid: number): Invocation {
  const [line, environment] = [commandLineOf(pid), environmentOf(pid)];
  const split = (text: string): readonly string[] => text.split('\0').filter((part) => part !== '');
  // The process may have become another program in between.
  return { words: split(line), variables: commandLineOf(pid) === line ? split(environment) : [] };
}

/** Reading the table of sockets takes milliseconds, so `lookups` counts how often each open socket was looked up. */
async function connectionsOf(
  pids: readonly number[],
  lookups = new Map<string, number>(),
): Promise<readonly PortUse[]> {
  const open = pids.flatMap((pid) =>
    socketsOf(pid).map((link) => ({ pid, link, count: (lookups.get(link) ?? 0) + 1 })),
  );
  lookups.clear();
  for (const { count, link } of open) lookups.set(link, count);
  // A socket may still have been connecting at the first lookup.
  const recent = open.filter(({ count }) => count <= 2);
  if (recent.length === 0) return [];
  const established = tcpSockets().filter(({ isLocal, state }) => state === ESTABLISHED && isLocal);
  const ports = new Map(established.map(({ link, remotePort }) => [link, remotePort]));
  return recent.flatMap(({ link, pid }) => {
    const port = ports.get(link);
    return port === undefined ? [] : { pid, port };
  });
}

async function listenersNamed(program: RegExp): Promise<readonly PortUse[]> {
  const pids = allPids().filter((pid) => program.test(read(pid, 'comm')?.trimEnd() ?? ''));
  const listening = pids.length === 0 ? [] : tcpSockets().filter(({ state }) => state === LISTEN);
  return pids.flatMap((pid) => {
    const links = socketsOf(pid);
    // The descriptors of another user are hidden, but Redis shows its address in its title.
    const titled = Number(/ \S*:(\d+)\b/.exec(commandLineOf(pid))?.[1]);
    return listening
      .filter(({ link, localPort }) => (links.length > 0 ? links.includes(link) : localPort === titled))
      .map(({ localPort }) => ({ pid, port: localPort }));
  });
}

function socketsOf(pid: number): readonly string[] {
  const folder = `/proc/${pid}/fd`;
  return (attempt(() => readdirSync(folder)) ?? [])
    .map((name) => attempt(() => readlinkSync(`${folder}/${name}`)) ?? '')
    .filter((link) => link.startsWith('socket:'));
}

interface TcpSocket {
  readonly localPort: number;
  readonly remotePort: number;
  /** Its other end is on this machine. */
  readonly isLocal: boolean;
  readonly state: string;
  /** As the links of descriptors name it. */
  readonly link: string;
}

/** See proc_net(5). A connection within the machine has the same address at both ends, or else comes from 127.0.0.1. */
function tcpSockets(): readonly TcpSocket[] {
  return ['tcp', 'tcp6']
    .flatMap((table) => attempt(() => readFileSync(`/proc/net/${table}`, 'latin1'))?.split('\n') ?? [])
    .map((row) => {
      const [, from = '', localPort = '', to, remotePort = '', state = '', , , , , , , , inode] = row
        .trim()
        .split(/[ :]+/);
      return {
        localPort: Number.parseInt(localPort, 16),
        remotePort: Number.parseInt(remotePort, 16),
        isLocal: from === to || /^(?:0{16}FFFF0000)?0100007F$/.test(from),
        state,
        link: `socket:[${inode}]`,
      };
    });
}
