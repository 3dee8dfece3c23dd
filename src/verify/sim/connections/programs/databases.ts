/** A program with a database of its own, whose keys it lists, counts, copies and flushes. Those commands cover all shards, or all acceptors. */

import { OK, type Reply } from '../../../../base/resp/reply.js';
import { replyText } from '../../../../base/resp/reply-text.js';
import { readRecords } from '../../../../contracts/archive/record.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { Actor, OTHER_DATABASE } from './actor.js';
import { OneNodeClient } from './one-node-client.js';

const FIRST_DATABASE = OTHER_DATABASE + 1;
const LAST_DATABASE = 14;
const KEYS = 12;
const STEPS = 6;
const PAUSE_MS_MAX = 500;

export function startDatabases(world: ClientWorld): readonly Client[] {
  const actor = new Actor(world, 'databases');
  const user = new DatabaseUser(actor);
  return [actor.repeat(PAUSE_MS_MAX, () => user.round())];
}

class DatabaseUser {
  private readonly client: OneNodeClient;
  private database = FIRST_DATABASE;
  private values = new Map<string, string>();

  constructor(private readonly actor: Actor) {
    this.client = new OneNodeClient(actor);
  }

  async round(): Promise<void> {
    const { actor, client } = this;
    if (this.database > LAST_DATABASE) return;
    const reads = [this.list, this.scan, this.count, this.pick, this.copy, this.inspect, this.readStale];
    const isInDoubt = await client.round(async () => {
      if (actor.world.plan.sharding !== undefined) await client.ask('SHARD', 'SELECT', 'ALL');
      await client.ask('SELECT', `${this.database}`);
      for (let step = 0; step < STEPS; step += 1)
        await actor.random.pick(actor.random.chance(0.5) ? [this.write] : reads).call(this);
      if (actor.random.chance(0.1)) await this.flush();
    });
    if (!isInDoubt) return;
    // A write in doubt may take effect at any time, so nothing is known of that database any more.
    this.database += 1;
    this.values = new Map();
  }

  private get keys(): readonly string[] {
    return [...this.values.keys()].sort();
  }

  private async write(): Promise<void> {
    const { actor, client, values } = this;
    const key = `k${actor.random.integer(1, KEYS)}`;
    if (actor.random.chance(0.2)) {
      client.expect('DEL', await client.ask('DEL', key), Number(values.has(key)));
      values.delete(key);
      return;
    }
    const value = `${actor.random.integer(0, 1000)}`;
    client.expect('SET', await client.ask('SET', key, value), OK);
    values.set(key, value);
  }

  private async list(): Promise<void> {
    this.client.expect('KEYS', sorted(await this.client.ask('KEYS', '*')), this.keys);
  }

  private async scan(): Promise<void> {
    const { actor, client } = this;
    const options = [
      'COUNT',
      `${actor.random.pick([1, 3, 100])}`,
      ...actor.random.pick([[], ['TYPE', 'string']]),
    ];
    const found: Reply[] = [];
    let cursor = '0';
    do {
      const [next, keys] = (await client.ask('SCAN', cursor, ...options)) as [string, Reply[]];
      found.push(...keys);
      cursor = next;
    } while (cursor !== '0');
    client.expect('SCAN', sorted(found), this.keys);
  }

  private async count(): Promise<void> {
    this.client.expect('DBSIZE', await this.client.ask('DBSIZE'), this.values.size);
  }

  private async pick(): Promise<void> {
    const key = await this.client.ask('RANDOMKEY');
    this.client.expect('RANDOMKEY', key, this.values.has(String(key)) ? key : (this.keys[0] ?? null));
  }

  private async flush(): Promise<void> {
    if (!ENGINES[this.actor.world.plan.engine].hasTransactions) return;
    this.client.expect('FLUSHDB', await this.client.ask('FLUSHDB'), OK);
    this.values.clear();
  }

  /** What `conclave backup` sends. Without shards, since a copy of one needs a connection to its replica. */
  private async copy(): Promise<void> {
    const { actor, client } = this;
    if (actor.world.plan.sharding !== undefined) return;
    await client.ask('BACKUP', 'BEGIN');
    const found: [string, string][] = [];
    for (
      let piece = await client.ask('BACKUP', 'NEXT');
      piece !== null;
      piece = await client.ask('BACKUP', 'NEXT')
    ) {
      const [, bytes] = piece as [number, string];
      for (const { database, key, value } of readRecords(Buffer.from(bytes, 'latin1')))
        if (database === this.database) found.push([key, value]);
    }
    client.expect('BACKUP', found.sort(), [...this.values].sort());
  }

  /** Under Paxos, a value that the client was told of is on a majority, so some acceptor shows it if all answer. */
  private async inspect(): Promise<void> {
    const { actor, client, keys, values } = this;
    const [key] = keys;
    if (actor.world.plan.engine !== 'paxos' || key === undefined) return;
    const sinceMs = actor.nowMs;
    const acceptors = (await client.ask('PAXOS', 'REGISTER', key)) as Reply[][];
    const isShown = acceptors.some((fields) => fields[fields.indexOf('value') + 1] === values.get(key));
    client.expect('PAXOS REGISTER', isShown || !actor.wasCalmSince(sinceMs), true);
  }

  /** The node may be behind, but has no key that was never written. */
  private async readStale(): Promise<void> {
    const { actor, client } = this;
    await client.ask('READONLY');
    const [count, keys] = [await client.ask('DBSIZE'), sorted(await client.ask('KEYS', '*'))];
    const value = await client.ask('GET', `k${actor.random.integer(1, KEYS)}`);
    await client.ask('READWRITE');
    const isPossible =
      Number(count) <= KEYS && keys.every((key) => /^k\d+$/.test(key)) && /^(null|\d+)$/.test(String(value));
    client.expect('stale reads', isPossible, true);
  }
}

function sorted(keys: Reply): readonly string[] {
  return Array.isArray(keys) ? keys.map(replyText).sort() : [replyText(keys)];
}
