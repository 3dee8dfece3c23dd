/** The load of a torture run: clients of all nodes, a few for each group of keys. */
import { setMaxListeners } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { Random } from '../../../base/random/random.js';
import type { Backend } from '../../../cluster/api/backend.js';
import type { TorturePlan } from '../../torture/plan.js';
import { KeyGroup } from '../key-group.js';
import type { OperationLog } from '../operation-log.js';
import { RoamingClient } from './roaming-client.js';

/** Enough for conflicts, and few enough to check their history. */
const CLIENTS_PER_GROUP = 3;
/** A client that only reads stays with a node that no longer serves writes, and so finds stale reads. */
const READER_PLACE = 2;
/** Without it, all clients would gather at the nodes that never fail. */
const LEAVE_CHANCE = 0.01;
const READ_MS_MAX = 1000;
/** Longer than a node takes to report the outcome of a write: each unknown one makes the history harder to check. */
const WRITE_MARGIN_MS = 1000;

export interface LoadOptions {
  readonly backend: Backend;
  readonly plan: TorturePlan;
  /** Begins the name of every key. */
  readonly prefix: string;
  readonly log: OperationLog;
}

interface LoadClient {
  readonly name: string;
  readonly client: RoamingClient;
  readonly group: KeyGroup;
  readonly isReader: boolean;
  readonly random: Random;
}

export class Load {
  private readonly groups: readonly KeyGroup[];
  private readonly clients: readonly LoadClient[];
  private readonly stopping = new AbortController();
  private runs: Promise<unknown> = Promise.resolve();

  constructor(private readonly options: LoadOptions) {
    // Node.js warns of more than ten listeners, but every client has one.
    setMaxListeners(options.plan.clients, this.stopping.signal);
    const { backend, plan, prefix } = options;
    const { clients, keys, seed } = plan;
    const groupCount = Math.min(keys, Math.ceil(clients / CLIENTS_PER_GROUP));
    this.groups = Array.from({ length: groupCount }, (_, place) => {
      const random = new Random(seed, `keys ${place}`);
      const share = Math.ceil((keys - place) / groupCount);
      return new KeyGroup({ prefix: `${prefix}${place + 1}`, keys: share, traits: backend.traits, random });
    });
    this.clients = Array.from({ length: clients }, (_, place) => ({
      name: `c${place + 1}`,
      // The clients of a group start at different nodes.
      client: new RoamingClient(backend, place + Math.floor(place / groupCount)),
      group: this.groupAt(place % groupCount),
      isReader: Math.floor(place / groupCount) % CLIENTS_PER_GROUP === READER_PLACE,
      random: new Random(seed, `client ${place}`),
    }));
  }

  /** All keys that were used. */
  get keyNames(): readonly string[] {
    return this.groups.flatMap((group) => group.keyNames);
  }

  /** Rejects only if a client fails, which is a bug. */
  start(): Promise<unknown> {
    this.runs = Promise.all(this.clients.map((client) => this.run(client)));
    return this.runs;
  }

  /** Returns once every current operation has ended. */
  async stop(): Promise<void> {
    this.stopping.abort();
    await this.runs;
  }

  /** Abandons current operations; their outcome is then unknown. */
  close(): void {
    this.stopping.abort();
    for (const { client } of this.clients) client.close();
  }

  private async run(one: LoadClient): Promise<void> {
    const { client, random } = one;
    const { plan } = this.options;
    const { signal } = this.stopping;
    const intervalMs = (1000 * plan.clients) / plan.ratePerSecond;
    let dueMs = performance.now() + random.between(0, intervalMs);
    while (!signal.aborted) {
      await sleep(Math.max(0, dueMs - performance.now()), undefined, { signal }).catch(() => undefined);
      // A client that had to wait does not catch up.
      dueMs = Math.max(performance.now(), dueMs) + random.between(0, 2 * intervalMs);
      if (random.chance(LEAVE_CHANCE)) client.leave();
      const node = await client.connect();
      if (node !== null && !signal.aborted) await this.perform(one, node);
    }
  }

  private async perform({ client, group, isReader, name }: LoadClient, node: string): Promise<void> {
    const { backend, log } = this.options;
    const drawn = group.next(isReader);
    const operation = log.begin(name, node, drawn.command);
    const answer = await client.send(
      drawn.command,
      isReader ? READ_MS_MAX : backend.patienceMs + WRITE_MARGIN_MS,
    );
    log.end(operation, answer);
    if (answer.outcome === 'unknown') group.giveUp(drawn);
  }

  private groupAt(place: number): KeyGroup {
    const group = this.groups[place];
    if (group === undefined) throw new Error(`There is no key group ${place}.`);
    return group;
  }
}
