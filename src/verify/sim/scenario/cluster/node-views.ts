/** Reads from the nodes of a scenario what its frames show of them. */

import type { BinaryString } from '../../../../base/resp/reply.js';
import { toPrintable } from '../../../../base/text/printable.js';
import { roleName } from '../../../../contracts/report/role-name.js';
import { decodeConfiguration } from '../../../../protocols/consensus/configuration.js';
import { isVoter, votersOf } from '../../../../protocols/consensus/quorum.js';
import { EntryKind, type LogEntry, type NodeId } from '../../../../protocols/consensus/types.js';
import { ballotText, isBefore } from '../../../../protocols/paxos/ballot.js';
import { PaxosReplica } from '../../../../server/replica/engines/paxos/paxos-replica.js';
import { registerOf } from '../../../../server/replica/engines/paxos/register-table.js';
import type { RaftReplica } from '../../../../server/replica/engines/raft/raft-replica.js';
import { shownContent } from '../../../../server/store/single-key.js';
import { plainReply } from '../../../workload/plain-reply.js';
import { payloadText } from '../../transcript/command-text.js';
import { reportOf } from '../../transcript/node-report.js';
import type { SimulatedReplica } from '../../world/replicas.js';
import type { SimulatedNode } from '../../world/simulated-node.js';
import type { NodeView, RaftView } from '../frame.js';
import type { Decisions } from './decisions.js';

interface ViewedCluster {
  readonly deployed: readonly SimulatedNode[];
  readonly clients: { readonly keys: Iterable<BinaryString> };
  isUp(id: NodeId): boolean;
  isCut(link: { readonly from: NodeId; readonly to: NodeId }): boolean;
}

export class NodeViews {
  /** Each node as it was when it last ran. */
  private readonly views = new Map<NodeId, NodeView>();
  /** A node may never hear of its own removal, so this is collected from all nodes. */
  private readonly removed = new Set<NodeId>();

  constructor(
    private readonly cluster: ViewedCluster,
    private readonly decisions: Decisions,
  ) {}

  current(): readonly NodeView[] {
    const { deployed } = this.cluster;
    for (const node of deployed) {
      if (node.replica === null) continue;
      this.views.set(node.id, this.viewOf(node, node.replica));
      const decided = node.raft?.core.committedConfiguration ?? node.replica.engine.configuration;
      for (const id of decided.removed ?? []) if (!isVoter(decided, id)) this.removed.add(id);
    }
    return deployed.flatMap(({ id, replica }) => {
      const view = this.views.get(id);
      if (view === undefined) return [];
      return {
        ...view,
        isUp: replica !== null,
        membership: this.removed.has(id) ? 'removed' : view.membership,
      };
    });
  }

  private viewOf(node: SimulatedNode, replica: SimulatedReplica): NodeView {
    const { id, raft } = node;
    const ids = this.cluster.deployed.map((each) => each.id);
    const report = reportOf(node, ids, (to) => {
      const isCut = this.cluster.isCut({ from: id, to });
      return { connected: !isCut && this.cluster.isUp(to), condition: isCut ? 'cut' : 'ok' };
    });
    const { configuration } = replica.engine;
    const voters = votersOf(configuration).toSorted();
    const joint =
      configuration.votersOutgoing.length === 0
        ? null
        : { oldVoters: configuration.votersOutgoing.toSorted(), newVoters: configuration.voters.toSorted() };
    const membership = voters.includes(id)
      ? 'voter'
      : configuration.removed?.includes(id)
        ? 'removed'
        : 'learner';
    const registers = replica instanceof PaxosReplica ? this.registersOf(replica) : [];
    return {
      id,
      isUp: true,
      voters,
      joint,
      membership,
      raft: raft && this.raftViewOf(raft),
      registers,
      report,
    };
  }

  private raftViewOf({ core, engine }: RaftReplica): RaftView {
    const { commitIndex, id, snapshotIndex, term, votedFor } = core;
    const role = roleName(core);
    const values: [BinaryString, BinaryString][] = [];
    for (const key of this.cluster.clients.keys) {
      engine.read({ kind: 'single', database: 0, arguments: ['GET', key] }, 'stale', (reply) => {
        const value = plainReply(reply);
        if (typeof value === 'string') values.push([key, value]);
      });
    }
    const log = this.decisions.logOf(id);
    const commands = [
      ...log.slice(0, core.firstLogIndex - 1).map(() => ''),
      ...core.entries(core.firstLogIndex, core.lastLogIndex).map(commandOf),
    ];
    const followers = core
      .followers()
      .filter((each) => each.id !== id)
      .map((each) => ({ id: each.id, nextIndex: each.nextIndex, matchIndex: each.matchIndex }));
    return { role, term, votedFor, commitIndex, log, commands, snapshotIndex, followers, values };
  }

  private registersOf({ core }: PaxosReplica): NodeView['registers'] {
    // A change of the members raises the floor too, but to no ballot of a node.
    const floor = core.floor?.nodeId === core.id ? core.floor : null;
    return [...this.cluster.clients.keys].map((key) => {
      const register = core.register(registerOf(0, key));
      const accepted = register?.accepted ?? null;
      const promised = register === null || isBefore(register.promised, floor) ? floor : register.promised;
      const state = accepted?.value.state ?? null;
      return {
        key,
        node: core.id,
        hasAnswered: true,
        promised: promised && ballotText(promised),
        promisedForKey: register && ballotText(register.promised),
        accepted: accepted && ballotText(accepted.ballot),
        isChosen: register?.isChosen ?? false,
        isTombstone: accepted !== null && state === null,
        value: state === null ? null : shownContent(state),
      };
    });
  }
}

function commandOf({ data, kind }: LogEntry): string {
  if (kind === EntryKind.Command) return toPrintable(payloadText(data)).replace(/^SET (\S+) (\S+)$/, '$1=$2');
  if (kind !== EntryKind.Configuration) return 'no-op';
  return decodeConfiguration(data)?.votersOutgoing.length ? 'Cold,new' : 'config';
}
