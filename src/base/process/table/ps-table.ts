/**
 * The table of processes on systems without /proc, read from `ps` and `lsof`. Starting `ps` takes milliseconds, and waits ask about every
 * node many times a second. So one call answers for all processes of interest, and is repeated in the background while questions keep
 * coming. Only a question that no recent call answers blocks the event loop.
 */
import {
  type Invocation,
  type ListedProcess,
  type PortUse,
  type ProcessRow,
  type ProcessTable,
  stateOfLetter,
  type TcpConnection,
} from './process-table.js';
import { noAnswer, SystemPrograms } from './system-programs.js';

/** An older answer is renewed in the background. */
const FRESH_MS = 100;
/** An older answer is not used. */
const USABLE_MS = 500;

const COLUMNS = 'pid=,ppid=,pgid=,stat=,lstart=';
const ROW = /^ *(\d+) +(\d+) +(\d+) +(\S+) +(\w+ \w+ +\d+ [\d:]+ \d+) *(.*)$/gm;

interface Listing {
  readonly rows: ReadonlyMap<number, ListedProcess & { readonly line: string }>;
  readonly atMs: number;
}

interface OpenFile {
  readonly pid: number;
  readonly command: string;
  readonly uid: number | null;
  readonly name: string;
}

const NO_LISTING: Listing = { rows: new Map(), atMs: Number.NEGATIVE_INFINITY };

export class PsTable implements ProcessTable {
  readonly isInstant = false;
  private watched: ReadonlySet<number> = new Set();
  private latest = NO_LISTING;
  private complete = NO_LISTING;
  private renewal: Promise<void> | null = null;

  constructor(private readonly programs = new SystemPrograms()) {}

  rowOf(pid: number): ProcessRow | null {
    if (ageMsOf(this.latest) < USABLE_MS && this.latest.rows.has(pid)) void this.refresh([pid]);
    else this.latest = parseListing(this.programs.runPsNow(this.watch([pid])));
    return this.latest.rows.get(pid) ?? null;
  }

  async refresh(pids: readonly number[]): Promise<void> {
    const selection = this.watch(pids);
    const before = this.latest;
    if (ageMsOf(before) < FRESH_MS && pids.every((pid) => before.rows.has(pid))) return;
    this.renewal ??= this.programs
      .run('ps', selection)
      .then(parseListing)
      .catch(() => NO_LISTING)
      .then((listing) => {
        this.renewal = null;
        // A blocking call that was made meanwhile has the newer answer.
        if (this.latest === before) this.latest = listing;
      });
    await this.renewal;
  }

  commandLines(): ReturnType<ProcessTable['commandLines']> {
    if (ageMsOf(this.complete) >= FRESH_MS) {
      this.complete = parseListing(this.programs.runPsNow(['-axww', '-o', `${COLUMNS},command=`]));
      this.latest = this.complete;
    }
    return [...this.complete.rows.values()];
  }

  /** On macOS, -E appends the environment to the command line. */
  async list(): Promise<readonly ListedProcess[]> {
    const text = await this.programs.run('ps', ['-axEww', '-o', `${COLUMNS},command=`]);
    return [...parseListing(text).rows.values()];
  }

  async connectionsOf(pids: readonly number[]): Promise<readonly PortUse[]> {
    const files = pids.length === 0 ? [] : await this.lsof('-p', pids.join(), '-iTCP', '-sTCP:ESTABLISHED');
    return files.flatMap(({ name, pid }) => {
      const [, from, to, port] = /^(.*):\d+->(.*):(\d+)$/.exec(name) ?? [];
      return port && (from === to || from === '127.0.0.1') ? { pid, port: Number(port) } : [];
    });
  }

  async listenersNamed(program: RegExp): Promise<readonly PortUse[]> {
    const files = await this.lsof('+c0', '-iTCP', '-sTCP:LISTEN');
    return files
      .filter(({ command }) => program.test(command))
      .map(({ name, pid }) => ({ pid, port: Number(name.split(':').at(-1)) }));
  }

  async isListenedOn(port: number): Promise<boolean> {
    return (await this.lsof(`-iTCP:${port}`, '-sTCP:LISTEN')).length > 0;
  }

  async usersAtOtherEnds(connections: readonly TcpConnection[]): Promise<readonly (number | null)[]> {
    const files = await this.lsof(
      `-iTCP:${[...new Set(connections.map(({ localPort }) => localPort))].join()}`,
    );
    // A socket of IPv6 may be connected to an address of IPv4.
    const plain = (name: string): string => name.replace(/\[::(?:ffff:)?(\d+\.[\d.]+)\]/g, '$1');
    const users = new Map(files.map(({ name, uid }) => [plain(name), uid]));
    const written = (address: string, port: number): string =>
      `${address.includes(':') ? `[${address}]` : address}:${port}`;
    return connections.map(
      ({ localAddress, localPort, remoteAddress, remotePort }) =>
        users.get(`${written(remoteAddress, remotePort)}->${written(localAddress, localPort)}`) ?? null,
    );
  }

  async openFiles(pids: readonly number[], descriptor: number): Promise<ReadonlyMap<number, string>> {
    const files = pids.length === 0 ? [] : await this.lsof('-p', pids.join(), '-d', String(descriptor));
    return new Map(files.map(({ name, pid }) => [pid, name]));
  }

  /** Returns the arguments of `ps` for these processes, and for those of earlier questions that still exist. */
  private watch(pids: readonly number[]): readonly string[] {
    const living = [...this.watched].filter((pid) => this.latest.rows.has(pid));
    this.watched = new Set([process.pid, ...living, ...pids]);
    return ['-o', COLUMNS, '-p', [...this.watched].join()];
  }

  /** In the output, a line such as `p123` begins a process, `cnode` names its program, `u501` its user, and `n127.0.0.1:7404` is one of its files. */
  private async lsof(...conditions: string[]): Promise<readonly OpenFile[]> {
    const text = await this.programs.run('lsof', ['-nPw', '-a', ...conditions, '-Fpcun']);
    return text.split(/^p/m).flatMap((part) => {
      const [, command = ''] = /^c(.*)$/m.exec(part) ?? [];
      const [, uid] = /^u(\d+)$/m.exec(part) ?? [];
      const owner = { pid: Number.parseInt(part, 10), command, uid: uid === undefined ? null : Number(uid) };
      return [...part.matchAll(/^n(.*)$/gm)].map(([, name = '']) => ({ ...owner, name }));
    });
  }
}

function ageMsOf({ atMs }: Listing): number {
  return performance.now() - atMs;
}

function parseListing(text: string): Listing {
  const rows = [...text.matchAll(ROW)].map(([, pid, parent, group, letters = '', started, line = '']) => ({
    pid: Number(pid),
    parent: Number(parent),
    group: Number(group),
    state: stateOfLetter(letters.charAt(0)),
    // The flag E means that it is trying to exit.
    isEnding: letters.includes('E', 1),
    start: Date.parse(`${started} UTC`),
    startTime: `${started} UTC`,
    line,
    invocation: () => parsePsText(line),
    environment: () => line,
  }));
  // Every selection includes this process, so a listing without it is no answer.
  if (!rows.some(({ pid }) => pid === process.pid)) throw noAnswer('ps');
  return { rows: new Map(rows.map((row) => [row.pid, row])), atMs: performance.now() };
}

/** `ps` joins the arguments and the variables with spaces, and quotes nothing. */
export function parsePsText(text: string): Invocation {
  const [line = '', ...variables] = text.split(/ (?=\w+=)/);
  return { words: line.split(' '), variables };
}
