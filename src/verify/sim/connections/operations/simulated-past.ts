/** Opens the past as a command does, but with its service in the simulated process of the command. */
import { SerialQueue } from '../../../../base/host/serial-queue.js';
import type { Past, PastOptions } from '../../../../cluster/api/past.js';
import { openPast, type PastCalls, type PastMachine } from '../../../../cluster/past/open-past.js';
import type { PastBeginning } from '../../../../contracts/past/past.js';
import type { PastService, PastSource } from '../../../../contracts/past/service.js';
import { LocalPastService } from '../../../../server/past/service.js';
import { RefusedError } from '../../../../server/past/timeline.js';
import { simulatedMachineDisk } from '../../world/disk/machine-disk.js';
import { CLUSTER_ID } from '../machine.js';
import type { Terminal } from './terminal.js';

/** What is the same for all commands of a run. */
export interface PastSetting {
  readonly hasHardLinks: boolean;
  readonly beginning: PastBeginning | undefined;
}

/** `onLocate` gets the source whenever the present moves. */
export function openSimulatedPast(
  terminal: Terminal,
  { beginning, hasHardLinks }: PastSetting,
  options: PastOptions,
  onLocate: (source: PastSource) => void,
): Promise<Past> {
  const { backend, host, name, world } = terminal;
  const { nodes, plan } = world;
  const service = new LocalPastService({
    disk: simulatedMachineDisk(
      nodes,
      (delayMs, action) => terminal.program.process.plan(delayMs, action),
      hasHardLinks,
    ),
    wallMs: host.wallMs,
    sleep: (ms) => terminal.sleep(ms),
    nextTurn: () => new Promise((resolve) => host.defer(resolve)),
    random: world.random.of(name).next,
    onProgress: () => {},
  });
  const start: PastMachine['start'] = (explain, onCall) => {
    const queue = new SerialQueue();
    const ending = new AbortController();
    const run = async (method: keyof PastService, values: readonly unknown[]): Promise<unknown> => {
      ending.signal.throwIfAborted();
      onCall(method, values);
      if (method === 'locate') onLocate(values[0] as PastSource);
      try {
        return await Reflect.apply(service[method], service, values);
      } catch (error) {
        throw error instanceof RefusedError ? explain(error.refusal) : error;
      } finally {
        ending.signal.throwIfAborted();
      }
    };
    const method =
      (called: keyof PastService) =>
      (...values: readonly unknown[]) =>
        queue.run(() => run(called, values));
    return { method: method as PastCalls['method'], end: (reason) => ending.abort(reason) };
  };
  const machine: PastMachine = {
    record: () => ({ name: CLUSTER_ID, createdMs: 0, nodes: plan.nodes, pastBeginning: beginning }),
    dataFolderOf: (node) => `/${node}`,
    start,
    nowMs: host.nowMs,
    dateTime: String,
  };
  return openPast(machine, backend, options);
}
