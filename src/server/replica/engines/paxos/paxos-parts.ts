/** The settings and dependencies that the parts of a Paxos replica share. */

import type { Reply } from '../../../../base/resp/reply.js';
import type { Configuration } from '../../../../protocols/consensus/types.js';
import type { PaxosCore } from '../../../../protocols/paxos/core.js';
import type { PaxosOptions } from '../../../../protocols/paxos/options.js';
import type { Host } from '../../contract/host.js';
import type { CommonSettings } from '../../contract/node-replica.js';
import type { Turns } from '../../shared/batcher.js';
import type { RegisterTable } from './register-table.js';

export interface PaxosParts {
  readonly core: PaxosCore<Reply>;
  /** The registers of the core. Only the core changes them. */
  readonly registers: RegisterTable;
  readonly host: Host;
  readonly turns: Turns;
  /** See `Ticker.catchUp`. */
  catchUp(): void;
}

/** Dependencies for requesting keys from the other nodes. */
export interface SurveyParts {
  /** While the core is recovering, its acceptor may have lost keys and does not count towards a majority. */
  readonly core: Pick<
    PaxosParts['core'],
    'id' | 'isEstablished' | 'isRecovering' | 'nodes' | 'isQuorum' | 'configurationVersion'
  >;
  readonly host: Pick<Host, 'defer' | 'log' | 'nowMs' | 'random' | 'wallMs'>;
  readonly turns: Pick<Turns, 'send'>;
}

export interface PaxosReplicaSettings extends CommonSettings {
  /** The one with which the cluster was created, and the current addresses of all members. */
  readonly configuration: Configuration;
  /** How long each message between nodes takes on purpose. Missing: no delay. */
  readonly messageDelayMs?: number;
  /** Timing in ticks, and limits, of the core. */
  readonly paxos: Omit<PaxosOptions, 'id' | 'groupId' | 'configuration' | 'random' | 'isRecovering'>;
}
