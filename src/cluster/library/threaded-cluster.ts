/** The cluster that a test holds. It passes every call on to the thread that manages the nodes. */
import { ClusterThread, type Properties } from './cluster-thread.js';
import { checkCall } from './known-options.js';
import type { ClusterOptions, Selector, TestCluster } from './test-cluster.js';
import { threadedAccess } from './threaded-access.js';

/**
 * Starts a cluster with ports, a name and a folder of its own, so that any number can run at a time, in any number of processes.
 * Resolves once it accepts writes. Stop it with `stop()`, or declare it with `await using`. Its nodes end at the latest with this
 * process, even if that is killed.
 */
export async function startCluster(options: ClusterOptions = {}): Promise<TestCluster> {
  const thread = new ClusterThread();
  await thread.call('startCluster', [options]);
  let known = thread.properties() as Properties;
  let stopped: Promise<never> | null = null;
  const properties = (): Properties => {
    if (stopped === null) known = thread.properties() ?? known;
    return known;
  };
  const method =
    (name: keyof TestCluster & string) =>
    async (...values: unknown[]): Promise<never> => {
      checkCall(name, values);
      return thread.call(name, values) as Promise<never>;
    };
  const stop = (nodes?: Selector, ...surplus: unknown[]): Promise<never> => {
    if (nodes !== undefined) return method('stop')(nodes, ...surplus);
    stopped ??= method('stop')();
    return stopped;
  };
  return {
    get nodes() {
      return properties().nodes;
    },
    get url() {
      return properties().url;
    },
    get environment() {
      return properties().environment;
    },
    ...threadedAccess(thread),
    leader: method('leader'),
    waitFor: method('waitFor'),
    kill: method('kill'),
    pause: method('pause'),
    resume: method('resume'),
    start: method('start'),
    restart: method('restart'),
    partition: method('partition'),
    isolate: method('isolate'),
    delay: method('delay'),
    fault: method('fault'),
    evict: method('evict'),
    failNext: method('failNext'),
    waitForStrike: method('waitForStrike'),
    heal: method('heal'),
    stop,
    [Symbol.asyncDispose]: () => stop(),
  };
}
