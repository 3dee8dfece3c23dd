/** All that a restart of one node after the other sees of a cluster, and does to it. */

import { type NodeActionResult, NodesFailedError, type Patience } from '../../api/control.js';
import { processesOf } from '../processes/process-table.js';
import { type ClusterRecord, idsOf, requireClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { missingRound } from '../state/confirm.js';
import { shardGroups } from '../state/shard-status.js';
import { type ObservedNode, observeNodes } from '../state/status.js';
import { restart } from './start-actions.js';

export interface Restartable {
  readonly home: Home;
  readonly record: ClusterRecord;
  /** It applies to each wait. */
  readonly patience: Patience;
  observe(): Promise<readonly ObservedNode[]>;
  /** Null if a read that needs a majority works at `node`, else what is missing. Reports alone may be out of date. */
  missingRead(node: ObservedNode, nodes: readonly ObservedNode[]): Promise<string | null>;
  /** Resolves once the nodes answer, and throws if one does not. Ctrl-C takes effect only once they have been launched again. */
  restart(ids: readonly string[]): Promise<readonly NodeActionResult[]>;
}

/** The caller holds the operation lock. */
export class LocalRestartable implements Restartable {
  constructor(
    readonly home: Home,
    private readonly cluster: string,
    readonly patience: Patience,
  ) {}

  /** Every start of a node changes it. */
  get record(): ClusterRecord {
    return requireClusterRecord(this.home, this.cluster);
  }

  observe(): Promise<readonly ObservedNode[]> {
    return observeNodes(this.home, this.record);
  }

  missingRead(node: ObservedNode, nodes: readonly ObservedNode[]): Promise<string | null> {
    const { record } = this;
    const held = shardGroups(record, nodes).filter(({ replicas }) => replicas.includes(node.member.id));
    return missingRound(this.home, record, [node], 'every node', record.sharding === undefined ? null : held);
  }

  async restart(ids: readonly string[]): Promise<readonly NodeActionResult[]> {
    const { cluster, home, patience, record } = this;
    const members = idsOf(record);
    const processes = processesOf(home, cluster, members);
    const results = await restart({ home, record, processes, wait: patience }, ids);
    const failures = results.flatMap(({ failure }) => failure ?? []);
    const [first] = failures;
    if (first !== undefined) throw new NodesFailedError(first.code, first.message, first.hint, failures);
    return results.map((node) => (processes.get(node.id)?.length ? node : { ...node, outcome: 'started' }));
  }
}
