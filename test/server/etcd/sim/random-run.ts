/**
 * One seeded run: several gateways serve random clients under faults. The run fails unless all of this holds:
 *
 * - The history is linearizable. A restore of etcd begins a new history, which is checked separately.
 * - Pipelines keep their order, also across keys, fencing tokens rise, subscribers get only committed messages, and no late call undoes a
 *   later write.
 * - No outcome is unknown before its timeout, unless the gateway was killed or etcd was compacted. If all faults are
 *   short, no request fails at all.
 * - No lock has two holders, whatever the clocks say, and no gateway with a right clock is outvoted.
 * - At every revision, etcd has all parts that a head names.
 * - After the faults, every gateway serves every key, has a watch and wakes a blocked client, and a flush leaves no part behind.
 */

import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { PartedRecord } from '../../../../src/server/etcd/keys/parted-record.js';
import { decodeValue } from '../../../../src/server/etcd/keys/stored-value.js';
import { judgeMessages, type Subscription } from '../../../../src/verify/workload/judge-messages.js';
import { SMALL_PARTS, STORED_PART } from '../parts/small-parts.js';
import type { EtcdModel } from './etcd-model.js';
import { Nemesis, SETTLING_MS } from './nemesis.js';
import { RandomClients } from './random-clients.js';
import { REQUEST_MS_MAX, type SimulatedGateway } from './simulated-gateway.js';
import { themeOf } from './themes.js';
import { isRefusal, isUnknown, Timelines } from './timelines.js';
import { simulate } from './world.js';

/** Rejects with the first broken rule. `plant` gets each new gateway. */
export function randomRun(seed: number, plant?: (gateway: SimulatedGateway) => void) {
  return simulate(async (world) => {
    const { etcd, random } = world;
    const theme = themeOf(seed, random);
    etcd.operationsMax = random.pick([128, 128, 24]);
    etcd.observers.add(
      (events) => events.some(({ keyValue }) => keyValue.key.includes('parts/')) && checkParts(etcd),
    );
    if (theme.hasOddLeases) {
      world.setEtcdClock(random.pick([null, 0]));
      etcd.electionMs = random.pick([1000, 1000, 8000]);
      etcd.checkpointMs = random.pick([Number.POSITIVE_INFINITY, 5000]);
    }
    if (theme.hasUser) {
      etcd.enableAuthentication();
      etcd.watchRefusal = random.pick(['invalid auth token', 'permission denied']);
    }
    const options = {
      user: theme.hasUser ? 'app' : undefined,
      parts: { ...SMALL_PARTS, sweepMs: theme.sweepMs, slackBytes: random.pick([200, 5000]) },
    };
    const timelines = new Timelines(world);
    const subscriptions: Subscription[] = [];
    const failures: string[] = [];
    const nemesis: Nemesis = new Nemesis(world, theme, timelines, options, (gateway) => {
      plant?.(gateway);
      gateway.replied = (reply, tookMs) => {
        if (!(reply instanceof ErrorReply)) return;
        if (reply.code === 'MISCONF' && !theme.hasWrongClocks && world.nowMs - nemesis.sleptMs > SETTLING_MS)
          failures.push(reply.message);
        const isExcused =
          !theme.isUnnoticed && (tookMs >= REQUEST_MS_MAX || reply.message.includes('compacted'));
        if (!isExcused && (isUnknown(reply) || (theme.isUnnoticed && isRefusal(reply))))
          failures.push(reply.message);
      };
      if (random.chance(theme.subscriberChance ?? 0.3))
        gateway.frontEnd.subscribe(
          () => subscriptions[subscriptions.push({ node: gateway.id, messages: [] }) - 1]!.messages,
        );
    });
    const clients = new RandomClients(world, theme, nemesis.gateways, timelines);
    await clients.work();
    await nemesis.heal();

    const cold = world.gateway(options);
    cold.clock.jump(nemesis.gateways[0]!.clock.wallMs() - cold.clock.wallMs());
    await Promise.all([...nemesis.gateways, cold].map((gateway) => clients.readAll(gateway)));
    timelines.check();
    await Promise.all(nemesis.gateways.map((gateway) => clients.wake(gateway, cold)));
    await Promise.all(nemesis.gateways.map((gateway) => clients.watch(gateway)));
    if (failures.length > 0) throw new Error(`A request has no real reply: ${failures[0]}`);
    const problem = timelines.ended.length === 0 && judgeMessages([...timelines.present], subscriptions);
    if (problem) throw new Error(problem);
    await cold.ask('FLUSHALL');
    await world.until(() => etcd.names(STORED_PART).length === 0);
    return {
      faults: nemesis.struck,
      operations: timelines.present.size,
      revision: etcd.store.revision,
      endMs: world.nowMs,
    };
  }, seed);
}

/** At every revision, etcd has all parts and chunks that a head names. A client might notice a gap only after the caches are gone. */
function checkParts({ store: { keys } }: EtcdModel): void {
  for (const { key, value } of keys.values()) {
    const record = key.startsWith('p/0/') && decodeValue(key, value, null);
    if (!(record instanceof PartedRecord)) continue;
    const read = (folder: string, count: number) =>
      Array.from({ length: count }, (_, number) => {
        const part = keys.get(`p/~parts/${record.head.id}/${folder}/${number.toString(16).padStart(8, '0')}`);
        if (part === undefined)
          throw new Error(`${key} has lost ${folder === 'log' ? 'a part' : 'a chunk'}.`);
        return part.value;
      });
    for (const part of read('log', record.head.partCount)) {
      const [, folder, count] = /^d(\w+)\/(\d+)$/.exec(part) ?? [];
      if (folder) read(folder, Number(count));
    }
  }
}
