/** Watches the processes of the user's command for connections to another Redis on this machine. It never connects to that Redis. */
import { CommandProcesses } from '../../base/process/command-processes.js';
import {
  ConnectionFinder,
  type LocalConnection,
  listenersNamed,
  REDIS_PROGRAM,
} from '../../base/process/connections.js';
import { pause } from '../../base/system/poll.js';

/** Most programs connect soon after their start, so it looks often at first. A pause lasts at least `factor` times as long as a look. */
const EARLY = { untilMs: 60_000, pauseMs: 40, factor: 30 };
const LATER = { pauseMs: 2000, factor: 1500 };

export interface Bypass extends LocalConnection {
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
  const processes = new CommandProcesses();
  const finder = new ConnectionFinder();
  const reported = new Set<number>();
  const startedMs = performance.now();
  let lastCostMs = 0;
  while (!signal.aborted) {
    const beforeMs = effortMs();
    const pids = await processes.list();
    const connections = (await finder.find(pids)).filter(
      ({ port }) => !reported.has(port) && !ports.own().includes(port),
    );
    const listeners =
      connections.length === 0 ? new Map<number, number>() : await listenersNamed(REDIS_PROGRAM);
    for (const { pid, port } of connections) {
      if (reported.has(port) || !(ports.redis.has(port) || listeners.has(port))) continue;
      reported.add(port);
      report({ pid, port, isOwnServer: pids.includes(listeners.get(port) ?? 0) });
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
  if (process.platform !== 'linux') return performance.now();
  const { system, user } = process.cpuUsage();
  return (system + user) / 1000;
}
