/** The status that a node reports, whichever engine its cluster runs. */
import type { Reply } from '../../base/resp/reply.js';
import type { EngineName } from './engines.js';
import { ETCD_FIELDS, type EtcdReport, type EtcdStatus } from './etcd-report.js';
import { readFields } from './fields.js';
import { PAXOS_FIELDS, type PaxosReport, type PaxosStatus } from './paxos-report.js';
import type { ObservedProcess } from './process-report.js';
import { RAFT_FIELDS, type RaftReport, type RaftStatus } from './raft-report.js';

interface Reports {
  readonly raft: RaftReport;
  readonly paxos: PaxosReport;
  readonly etcd: EtcdReport;
}

export type NodeReport<Engine extends EngineName = EngineName> = Reports[Engine];

/** What can be observed of a node, whether it is a real process or simulated. */
export type ObservedRaft = RaftStatus &
  ObservedProcess & {
    /** Only in a report that is inferred from messages: the fields that they do not tell. Those hold placeholders. */
    readonly unknown?: readonly (keyof RaftStatus)[];
  };
export type ObservedPaxos = PaxosStatus & ObservedProcess;
export type ObservedEtcd = EtcdStatus &
  ObservedProcess & {
    /** Only in the report on a member of an attached etcd, which the tools derive from the report of the gateway. */
    readonly isOfMember?: true;
  };

const PARSERS: { readonly [Engine in EngineName]: (reply: Reply) => Reports[Engine] } = {
  raft: (reply) => readFields(RAFT_FIELDS, reply),
  paxos: (reply) => readFields(PAXOS_FIELDS, reply),
  etcd: (reply) => readFields(ETCD_FIELDS, reply),
};

/**
 * Throws TypeError with the name of the field if one is missing or has the wrong type. Unknown fields are
 * ignored.
 */
export function parseReport<Engine extends EngineName>(engine: Engine, reply: Reply): NodeReport<Engine> {
  return PARSERS[engine](reply);
}
