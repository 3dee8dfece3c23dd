/** A source that a test feeds by hand, and actions that record their calls. */
import type { Keys } from '../../../src/cluster/api/keys.js';
import type { Inspection, RegisterInspection } from '../../../src/cluster/api/observation.js';
import type { DashboardActions, NodeAction } from '../../../src/ui/dashboard/actions.js';
import type { CommandLine } from '../../../src/ui/dashboard/command-line.js';
import type { Switching } from '../../../src/ui/dashboard/control/cluster-switch.js';
import { Controller } from '../../../src/ui/dashboard/control/controller.js';
import { press } from '../../../src/ui/dashboard/control/focus.js';
import { History } from '../../../src/ui/dashboard/model/history.js';
import type { Membership, Observation } from '../../../src/ui/dashboard/model/observation.js';
import { Recording } from '../../../src/ui/dashboard/replay/recording.js';
import type { Replay } from '../../../src/ui/dashboard/replay/replay.js';
import type { CoordinationFeed, DashboardSource } from '../../../src/ui/dashboard/source.js';
import { DashboardStore } from '../../../src/ui/dashboard/store.js';
import type { Quoting } from '../../../src/ui/repl/session/parse-line.js';
import { membership, NOON_MS } from './cluster.js';

export class HandFedSource implements DashboardSource {
  feed: (observation: Observation) => void = () => undefined;
  coordination?: CoordinationFeed;
  readSizes?: NonNullable<DashboardSource['readSizes']>;
  readKeys?: NonNullable<DashboardSource['readKeys']>;
  followCommands?: NonNullable<DashboardSource['followCommands']>;
  past?: NonNullable<DashboardSource['past']>;
  findWrite?: NonNullable<DashboardSource['findWrite']>;
  inspectLog?: NonNullable<DashboardSource['inspectLog']>;
  /** The source of the shard that was opened last. */
  opened: HandFedSource | null = null;
  isStopped = false;

  constructor(
    readonly membership: Membership,
    private readonly inspection: Inspection | null,
    private readonly held: readonly RegisterInspection[],
  ) {}

  start(observe: (observation: Observation) => void): () => void {
    this.feed = observe;
    return () => {
      this.isStopped = true;
    };
  }

  ofShard(): DashboardSource {
    this.opened = new HandFedSource(this.membership, null, []);
    return this.opened;
  }

  nowMs(): number {
    return NOON_MS;
  }

  get inspectRegisters(): DashboardSource['inspectRegisters'] {
    return this.membership.engine === 'paxos' ? this.registers : null;
  }

  private readonly registers = async (): Promise<readonly RegisterInspection[]> => this.held;

  readonly inspect = async (): Promise<Inspection> => this.inspection ?? { entries: [], lines: [] };
}

function placeOf(shard: number | undefined): string {
  return shard === undefined ? '' : ` in shard ${shard}`;
}

export class NotedActions implements DashboardActions {
  readonly ownsProcesses = true;
  readonly asked: string[] = [];
  keysOf?: (database: number) => Keys;
  /** The error of the next actions; null: they succeed. */
  failure: Error | null = null;
  /** Adding a node takes until this resolves. */
  catchingUp: Promise<void> = Promise.resolve();

  async perform(action: NodeAction, node: string, shard?: number): Promise<string> {
    this.asked.push(`${action} ${node}${placeOf(shard)}`);
    if (this.failure !== null) throw this.failure;
    return `${action} of ${node} done`;
  }

  async partition(group: readonly string[]): Promise<string> {
    this.asked.push(`partition ${group.join()}`);
    return 'partition done';
  }

  async healAll(): Promise<string> {
    this.asked.push('heal all');
    return 'all healed';
  }

  async addNode(onProgress: (text: string) => void): Promise<string> {
    this.asked.push('add');
    onProgress('add n4, 45 %');
    await this.catchingUp;
    return 'n4 added';
  }

  async write(node: string, shard?: number): Promise<string> {
    this.asked.push(`write ${node}${placeOf(shard)}`);
    return 'wrote a key';
  }

  async withKeys<T>(database: number, work: (keys: Keys) => Promise<T>): Promise<T> {
    this.asked.push(`keys of ${database}`);
    if (this.keysOf === undefined) throw new Error('This test has no keys.');
    return work(this.keysOf(database));
  }

  setSteadyWrites(node: string | null): void {
    this.asked.push(`steady writes ${node ?? 'off'}`);
  }

  close(): void {
    this.asked.push('close');
  }
}

/** Answers every line with itself in uppercase; `wait` runs until it is aborted. */
class EchoingCommands implements CommandLine {
  readonly names = ['del', 'get', 'pttl', 'put'];
  readonly example = 'put user:1001 kim';

  async run(
    line: string,
    { sink, signal, terminal }: Parameters<CommandLine['run']>[1],
  ): Promise<{ leaves: boolean }> {
    if (line === 'wait') {
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      sink.writeMessage('ended\n');
    } else if (line === 'ask') sink.write(String(await terminal.confirm('Sure? ')));
    else if (line === 'fail') sink.writeMessage('Error: it failed.\n');
    else sink.write(Buffer.from(line.toUpperCase()));
    return { leaves: line === 'quit' };
  }

  async complete(line: string, cursor: number): Promise<{ start: number; candidates: string[] }> {
    const candidates = ['put', 'pttl', 'get'].filter((verb) => verb.startsWith(line.slice(0, cursor)));
    return { start: 0, candidates };
  }

  quoting(line: string): Quoting {
    return line.split('"').length % 2 === 0 ? '"' : 'closed';
  }

  hint(line: string): string | null {
    return line === 'put' ? ' KEY VALUE' : null;
  }

  close(): void {}
}

export interface DeskOptions {
  /** Replaces the commands that echo. */
  readonly commandLine?: CommandLine;
  readonly identity?: string;
  readonly switching?: Switching;
  readonly endsCluster?: boolean;
  readonly nodes?: number;
  readonly engine?: Membership['engine'];
  readonly shards?: number;
  /** The nodes take them in turn. */
  readonly zones?: readonly string[];
  readonly isPretty?: boolean;
  readonly separator?: string;
  readonly readSizes?: DashboardSource['readSizes'];
  readonly canAct?: boolean;
  readonly inspection?: Inspection;
  readonly registers?: readonly RegisterInspection[];
  readonly replay?: Replay;
  readonly readKeys?: DashboardSource['readKeys'];
  readonly past?: DashboardSource['past'];
  readonly followCommands?: DashboardSource['followCommands'];
}

/** A dashboard without a terminal. */
export class Desk {
  readonly source: HandFedSource;
  readonly store: DashboardStore;
  readonly actions = new NotedActions();
  readonly commandLine = new EchoingCommands();
  readonly controller: Controller;
  readonly copied: string[] = [];
  hasLeft = false;

  constructor(options: DeskOptions = {}) {
    const members = {
      ...membership(options.nodes, options.engine, options.zones),
      shards: options.shards,
      ...(options.identity && { identity: options.identity }),
    };
    this.source = new HandFedSource(members, options.inspection ?? null, options.registers ?? []);
    if (options.readKeys !== undefined) this.source.readKeys = options.readKeys;
    if (options.followCommands !== undefined) this.source.followCommands = options.followCommands;
    if (options.readSizes !== undefined) this.source.readSizes = options.readSizes;
    if (options.past !== undefined) this.source.past = options.past;
    const { replay = null } = options;
    const past = replay === null ? new History() : new Recording(replay.fromMs, replay.toMs);
    this.store = new DashboardStore(this.source, past);
    this.store.start();
    this.controller = new Controller({
      store: this.store,
      actions: options.canAct === false ? null : this.actions,
      commandLine: options.canAct === false ? null : (options.commandLine ?? this.commandLine),
      replay,
      switching: options.switching,
      endsCluster: options.endsCluster === true,
      isPretty: options.isPretty,
      separator: options.separator,
      terminal: { lend: (work) => work(), copy: (bytes) => this.copied.push(bytes) },
      leave: () => {
        this.hasLeft = true;
      },
    });
  }

  /** Resolves once the view has been notified. */
  async feed(...observations: readonly Observation[]): Promise<void> {
    const isReported = new Promise<void>((resolve) => {
      const end = this.store.subscribe(() => {
        end();
        resolve();
      });
    });
    for (const observation of observations) this.source.feed(observation);
    await isReported;
  }

  /** Presses each key alone, as if a pause followed it. */
  press(...keys: readonly string[]): void {
    for (const key of keys) {
      press(this.controller, key);
      this.controller.letters?.settle();
      this.controller.quitting.settle();
    }
  }
}
