/** Settings of a Paxos replica: its place in the cluster, timing and limits. */
import type { Configuration } from '../../../../protocols/consensus/types.js';
import type { PaxosOptions } from '../../../../protocols/paxos/options.js';
import type { CommonSettings } from '../../contract/common-settings.js';

export interface PaxosReplicaSettings extends CommonSettings {
  /** The one with which the cluster was created, and the current addresses of all members. */
  readonly configuration: Configuration;
  /** How long each message between nodes takes on purpose. Missing: no delay. */
  readonly messageDelayMs?: number;
  /** Timing in ticks, and limits, of the core. */
  readonly paxos: Omit<PaxosOptions, 'id' | 'groupId' | 'configuration' | 'random' | 'isRecovering'>;
}
