/**
 * Watches the processes of the user's command for connections to another Redis on this machine. It never connects to that Redis.
 *
 * It polls the TCP connections of these processes, so it can miss a very short one. It does not see Unix sockets, or the connections of
 * a container. On macOS, it cannot see the listeners of other users either.
 */

import { OWN_MARKS_START } from '../../base/process/marks.js';
import { ProcessFamily } from '../../base/process/process-family.js';
import type { Invocation, PortUse } from '../../base/process/table/process-table.js';
import { systemTable } from '../../base/process/table/system-table.js';
import { pause } from '../../base/system/poll.js';
import { REDIS_PROGRAM } from './running-program.js';

/**
 * Most programs connect soon after their start, so it looks often at first. A pause lasts at least `factor` times as long as a look.
 * After the first minute, the watch therefore takes less than a thousandth of a core. On macOS a look needs `ps` and `lsof`, so the
 * pauses there grow to seconds at first, and to minutes later.
 */
const EARLY = { untilMs: 60_000, pauseMs: 40, factor: 30 };
const LATER = { pauseMs: 2000, factor: 1500 };

export interface Bypass extends PortUse {
  readonly invocation: Invocation;
  /** The command has started that Redis itself. */
  readonly isOwnServer: boolean;
}

export interface WatchedPorts {
  /** Those of the cluster that the command should use. */
  own(): readonly number[];
  /** These count as a Redis, whatever program listens there. */
  readonly redis: ReadonlySet<number>;
}

/** Reports each port once, until `signal` is aborted. */
export async function watchBypasses(
  ports: WatchedPorts,
  report: (bypass: Bypass) => void,
  signal: AbortSignal,
): Promise<void> {
  const table = systemTable();
  const family = new ProcessFamily(OWN_MARKS_START);
  const lookups = new Map<string, number>();
  const reported = new Set<number>();
  const startedMs = performance.now();
  let lastCostMs = 0;
  while (!signal.aborted) {
    const beforeMs = effortMs();
    const members = new Map((await family.poll()).map((one) => [one.pid, one]));
    const connections = (await table.connectionsOf([...members.keys()], lookups)).filter(
      ({ port }) => !reported.has(port) && !ports.own().includes(port),
    );
    const listeners = connections.length === 0 ? [] : await table.listenersNamed(REDIS_PROGRAM);
    for (const { pid, port } of connections) {
      const server = listeners.find((one) => one.port === port);
      const client = members.get(pid);
      if (!client || reported.has(port) || !(ports.redis.has(port) || server)) continue;
      reported.add(port);
      report({ pid, port, invocation: client.invocation(), isOwnServer: members.has(server?.pid ?? 0) });
    }
    const costMs = effortMs() - beforeMs;
    // One costly look, such as the first, must not cause a long pause while the command starts.
    const pauseMs =
      performance.now() - startedMs < EARLY.untilMs
        ? Math.max(EARLY.pauseMs, EARLY.factor * Math.min(costMs, lastCostMs))
        : Math.max(LATER.pauseMs, LATER.factor * costMs);
    lastCostMs = costMs;
    await pause(pauseMs, signal);
  }
}

/** Outside Linux, `ps` and `lsof` do the work, so the time of waiting for them counts. */
function effortMs(): number {
  if (!systemTable().isInstant) return performance.now();
  const { system, user } = process.cpuUsage();
  return (system + user) / 1000;
}
