/**
 * A step of a run, ready to draw: an arrow between two nodes, a note at one node, or a banner across all
 * lanes.
 */

import type { Tone } from '../../../base/text/tones.js';
import type { Role } from '../../../protocols/consensus/events.js';
import type { NodeId, Term } from '../../../protocols/consensus/types.js';

/** The state of a node, shown in its lane. */
export interface Mark {
  readonly process: 'up' | 'down' | 'paused';
  /** Null for engines without roles and terms, where every node is proposer and acceptor. */
  readonly role: Role | null;
  readonly term: Term;
}

export type Scene = { readonly timeMs: number; readonly tone: Tone } & (
  | {
      readonly type: 'arrow';
      readonly from: NodeId;
      readonly to: NodeId;
      readonly label: string;
      /** Why the message did not arrive; null if it did. */
      readonly lost: string | null;
    }
  | { readonly type: 'note'; readonly node: NodeId; readonly text: string }
  | { readonly type: 'banner'; readonly text: string }
);
