/**
 * A program that uses the cache of scripts as client libraries do: it calls a script by its name, and sends the text after NOSCRIPT. The
 * script counts its calls, so one that ran twice, or ran despite NOSCRIPT, shows.
 */

import { ErrorReply, isError, type Reply } from '../../../../base/resp/reply.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import { keyPrefixesOf } from '../../workload/key-prefixes.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { Actor } from './actor.js';
import { OneNodeClient } from './one-node-client.js';

const PAUSE_MS_MAX = 500;
const STEPS = 5;
const COUNT = "return redis.call('INCR', KEYS[1])";
/** It has no effects, so a leader answers it without an entry. */
const READ = "return tonumber(redis.call('GET', KEYS[1]) or 0)";

export function startScripts(world: ClientWorld): readonly Client[] {
  const actor = new Actor(world, 'scripts');
  const user = new ScriptUser(actor);
  return [actor.repeat(PAUSE_MS_MAX, () => user.round())];
}

class ScriptUser {
  private readonly client: OneNodeClient;
  private readonly counts = new Map<string, number>();
  /** It is part of the keys, and changes when a call is in doubt. */
  private generation = 0;

  constructor(private readonly actor: Actor) {
    this.client = new OneNodeClient(actor);
  }

  async round(): Promise<void> {
    const { actor, client } = this;
    const sinceMs = actor.nowMs;
    const isInDoubt = await client.round(async () => {
      const name = String(await client.ask('SCRIPT', 'LOAD', COUNT));
      const isFlushed = actor.random.chance(0.2);
      if (isFlushed) await client.ask('SCRIPT', 'FLUSH');
      const [exists] = (await client.ask('SCRIPT', 'EXISTS', name)) as Reply[];
      // A shard that is down misses a change of the cache, and a flush in doubt may come late.
      if (
        this.generation === 0 &&
        actor.wasCalmSince(sinceMs) &&
        ENGINES[actor.world.plan.engine].hasSharedLog
      )
        client.expect('SCRIPT EXISTS', exists, Number(!isFlushed));
      for (let step = 0; step < STEPS; step += 1) await this.step(name);
    });
    if (isInDoubt) this.generation += 1;
  }

  private async step(name: string): Promise<void> {
    const { actor, client, counts } = this;
    const { random, world } = actor;
    const key = `${random.pick(keyPrefixesOf(world.plan))}scripted:${this.generation}`;
    const count = counts.get(key) ?? 0;
    if (random.chance(0.4))
      return client.expect('a script that reads', await client.ask('EVAL', READ, '1', key), count);
    if (random.chance(0.1))
      return client.expect(
        'a malformed script',
        (await client.ask('EVAL', 'return (', '1', key)) instanceof ErrorReply,
        true,
      );
    const isQueued = ENGINES[world.plan.engine].hasTransactions && random.chance(0.3);
    const reply = await (isQueued
      ? this.inTransaction('EVALSHA', name, '1', key)
      : client.ask('EVALSHA', name, '1', key));
    client.expect(
      'EVALSHA',
      isError(reply, 'NOSCRIPT') ? await client.ask('EVAL', COUNT, '1', key) : reply,
      count + 1,
    );
    counts.set(key, count + 1);
  }

  private async inTransaction(...words: string[]): Promise<Reply> {
    await this.client.ask('MULTI');
    await this.client.ask(...words);
    const replies = await this.client.ask('EXEC');
    return Array.isArray(replies) ? (replies[0] ?? null) : replies;
  }
}
