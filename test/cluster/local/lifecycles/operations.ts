/** The operations that the trials disturb, each with the cluster that it finds and the nodes that it must leave. */

import type { Clusters } from '../../../../src/cluster/api/clusters.js';
import type { Control, Patience } from '../../../../src/cluster/api/control.js';
import { readClusterRecord } from '../../../../src/cluster/local/registry/cluster-record.js';
import type { ClusterSettings } from '../../../../src/contracts/settings/cluster-settings.js';
import type { Computer } from '../memory/computer.js';

export const PATIENCE = { timeoutMs: 20_000 };
const FOUNDERS = ['n1', 'n2', 'n3'];
const ignore = () => undefined;

export interface TriedOperation {
  /** What happens to the running cluster before the operation. Null: there is no cluster yet. */
  readonly prepare: ((computer: Computer) => unknown) | null;
  run(clusters: Clusters, patience: Patience, settings: ClusterSettings): Promise<unknown>;
  readonly nodes: readonly string[];
  /** The nodes begin with an earlier release. */
  readonly isUpgrade?: true;
  readonly losesProxy?: true;
}

export const control = (clusters: Clusters) => clusters.open('default').control!;

export const up = (clusters: Clusters, patience: Patience = PATIENCE, settings: ClusterSettings = {}) =>
  clusters.up({ name: 'default', settings, wait: true, rollback: true }, { ...patience, isPatient: true });

export const down = (clusters: Clusters, patience: Patience = PATIENCE) =>
  control(clusters).takeDown(false, patience);

const onRunning = (
  run: (control: Control, patience: Patience) => Promise<unknown>,
  nodes = FOUNDERS,
): TriedOperation => ({
  prepare: ignore,
  run: (clusters, patience) => run(control(clusters), patience),
  nodes,
});

export const OPERATIONS = {
  'a first up': { prepare: null, run: up, nodes: FOUNDERS },
  up: {
    prepare: ({ clusters }) => down(clusters),
    run: (clusters, patience) => up(clusters, patience),
    nodes: FOUNDERS,
  },
  down: onRunning((nodes, patience) => nodes.takeDown(false, patience)),
  'down --wipe': onRunning((nodes, patience) => nodes.takeDown(true, patience), []),
  'node restart': onRunning((nodes, patience) => nodes.act('restart', 'n1', patience)),
  'node restart --rolling': onRunning((nodes, patience) => nodes.restartRolling('n1,n2', patience, {})),
  'node add': onRunning(
    (nodes, patience) => nodes.add({ count: 1, name: null, asLearners: false }, patience, ignore),
    [...FOUNDERS, 'new'],
  ),
  'node remove': onRunning((nodes, patience) => nodes.change('remove', 'n3', patience, ignore), ['n1', 'n2']),
  'node replace': onRunning(
    (nodes, patience) => nodes.replace('n3', null, patience, ignore),
    ['n1', 'n2', 'new'],
  ),
  'node rebuild': {
    ...onRunning((nodes, patience) => nodes.rebuild('n3', patience, ignore)),
    prepare: ({ clusters }) => control(clusters).act('kill', 'n3', PATIENCE),
  },
  'up --keep-connections': {
    prepare: ({ clusters }) => up(clusters, PATIENCE, { 'keep-connections': false }),
    run: (clusters, patience) => up(clusters, patience, { 'keep-connections': true }),
    nodes: FOUNDERS,
  },
  'up --no-keep-connections': {
    prepare: ignore,
    run: (clusters, patience) => up(clusters, patience, { 'keep-connections': false }),
    nodes: FOUNDERS,
    losesProxy: true,
  },
  upgrade: { ...onRunning((nodes, patience) => nodes.upgrade(patience, ignore)), isUpgrade: true },
} satisfies Record<string, TriedOperation>;

export type OperationName = keyof typeof OPERATIONS;

/** What `nodesOf` must return after the operation. */
export function nodesAfter({ losesProxy, nodes }: TriedOperation): readonly string[] {
  return losesProxy || nodes.length === 0 ? nodes : [...nodes, 'proxy'];
}

/** A node that was taken out again has used up its name, so all later ones count as `new`. */
export function nodesOf({ home }: Computer): readonly string[] {
  const record = readClusterRecord(home, 'default');
  return (record?.members ?? [])
    .map(({ id, role }) => (FOUNDERS.includes(id) ? id : role === 'proxy' ? 'proxy' : 'new'))
    .sort();
}
