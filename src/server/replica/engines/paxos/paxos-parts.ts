/** Dependencies shared by the parts of a Paxos replica. */

import type { Reply } from '../../../../base/resp/reply.js';
import type { PaxosCore } from '../../../../protocols/paxos/core.js';
import type { Host } from '../../contract/host.js';
import type { Turns } from '../../shared/batcher.js';
import type { RegisterTable } from './register-table.js';

export interface PaxosParts {
  readonly core: PaxosCore<Reply>;
  /** The registers of the core. Only the core changes them. */
  readonly registers: RegisterTable;
  readonly host: Host;
  readonly turns: Turns;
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
