/** Lets simulated nodes keep their past as real ones do. Only runs with operations do that, so that saved plans take the same steps. */
import { ENGINES, hasPast } from '../../../../contracts/report/engines.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { keepingPast } from '../../../../server/wal/past-files.js';
import type { Plan } from '../../plan.js';
import { simulatedMachineDisk } from '../../world/disk/machine-disk.js';
import type { OpenReplica } from '../../world/replicas.js';
import type { SimulatedNode } from '../../world/simulated-node.js';

export function keepsPast({ connections, engine, sharding }: Plan): boolean {
  return (
    connections?.operations !== undefined && hasPast({ traits: ENGINES[engine], sharding: sharding ?? null })
  );
}

/** `nodes` is called when the node starts. */
export function withPastFiles(
  plan: Plan,
  id: NodeId,
  nodes: () => readonly SimulatedNode[],
  open: OpenReplica,
): OpenReplica {
  if (!keepsPast(plan)) return open;
  return async (host, ...rest) => {
    const fileSystem = await keepingPast(host.fileSystem, {
      machine: simulatedMachineDisk(nodes(), host.after),
      dataFolder: `/${id}`,
      neighbours: plan.nodes.filter((other) => other !== id).map((other) => `/${other}`),
      log: host.log,
    });
    return open({ ...host, fileSystem }, ...rest);
  };
}

/** Whether the own keys are the only ones that clients write, so that all keys may be flushed or rewound. */
export function isAlone({ connections, durationMs, quietTimes = [] }: Plan): boolean {
  const { applications = [], deafClients = 0, programs = [], tools = [] } = connections ?? {};
  const isQuiet = quietTimes.some(({ atMs, untilMs }) => atMs === 0 && untilMs >= durationMs);
  return isQuiet && applications.length + deafClients + programs.length + tools.length === 0;
}
