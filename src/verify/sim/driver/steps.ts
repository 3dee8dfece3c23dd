/** The steps of a run, for transcripts, the dashboard and the digest. */

import type { Reply } from '../../../base/resp/reply.js';
import type { ReplicaEvent } from '../../../contracts/trace/events.js';
import type { NodeId } from '../../../protocols/consensus/types.js';
import type { HistoryCommand } from '../../check/history.js';
import type { PlannedFault } from '../plan.js';
import type { Violation } from '../violation.js';
import type { Transmission } from '../world/network.js';
import type { ProcessChange } from '../world/simulated-node.js';

export type Step = { readonly timeMs: number } & (
  | { readonly type: 'sent'; readonly transmission: Transmission }
  | { readonly type: 'arrived'; readonly transmission: Transmission }
  | { readonly type: 'dropped'; readonly transmission: Transmission; readonly why: string }
  | { readonly type: 'event'; readonly node: NodeId; readonly event: ReplicaEvent }
  | {
      readonly type: 'process';
      readonly node: NodeId;
      readonly change: ProcessChange;
      readonly why: string;
    }
  | {
      readonly type: 'fault';
      readonly phase: 'begins' | 'ends';
      readonly fault: PlannedFault;
      readonly struck: readonly NodeId[];
    }
  | {
      readonly type: 'invoked';
      readonly client: string;
      readonly node: NodeId;
      readonly command: HistoryCommand;
    }
  | {
      readonly type: 'completed';
      readonly client: string;
      readonly command: HistoryCommand;
      /** Null: the client timed out. */
      readonly reply: Reply | null;
    }
  | { readonly type: 'violated'; readonly violation: Violation }
);
