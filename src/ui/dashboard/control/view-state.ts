/** The state of the view that keys change, as plain data. */

import type { ListedCluster } from '../../../cluster/api/clusters.js';
import { ENGINES, type EngineName } from '../../../contracts/report/engines.js';
import type { ShardId } from '../../../contracts/shards/slots.js';
import type { WhatIf } from '../../ring/what-if.js';
import { type ClusterState, isPresent } from '../model/cluster-state.js';
import type { OwnEntry } from '../model/log-lanes.js';
import type { PlacementChange } from '../model/shards/placement-change.js';
import type { PendingKeys } from './first-letters.js';
import type { EditedLine } from './line-editor.js';

/** `views.ts` says what each of them is. */
export type View =
  'overview' | 'log' | 'links' | 'timeline' | 'ring' | 'messages' | 'locks' | 'keys' | 'application';

/** What the second view shows: depends on where an engine keeps its data. */
export function subjectOf(engine: EngineName): 'log' | 'registers' | 'members' {
  const { hasOwnData, hasSharedLog } = ENGINES[engine];
  if (!hasOwnData) return 'members';
  return hasSharedLog ? 'log' : 'registers';
}

/** Whether the screen shows all shards, of which the user selects one: in the grid, and on the ring. */
export function selectsShards(
  { opened, shards }: ClusterState,
  { overlay, view, whatIf }: ViewState,
): boolean {
  if (view === 'ring' && whatIf !== null) return false;
  return shards !== null && opened === null && overlay === null && (view === 'overview' || view === 'ring');
}

/** The nodes before the real change whose moves the ring of single keys shows; null if it shows none. A node that is down matters more. */
export function shownChange(
  { formerNodes, nodes, shards }: ClusterState,
  { hiddenChange, whatIf }: ViewState,
): readonly string[] | null {
  const isShown =
    shards === null && whatIf === null && formerNodes !== hiddenChange && nodes.every(isPresent);
  return isShown ? formerNodes : null;
}

/** The same for the ring of a cluster with shards. */
export function shownPlacementChange(
  { placement }: ClusterState,
  { hiddenChange }: Pick<ViewState, 'hiddenChange'>,
): PlacementChange | null {
  return placement === null || placement.change === hiddenChange ? null : placement.change;
}

interface Frozen {
  /** The history at the time of freezing; never empty. */
  readonly frames: readonly ClusterState[];
  readonly position: number;
}

interface Playback {
  readonly isPlaying: boolean;
  /** Simulated seconds per second. */
  readonly speed: number;
  /** How far it has played, between two frames as well, by the clock of the run. */
  readonly timeMs: number;
}

export interface ClusterListState {
  /** Null until they are known. */
  readonly all: readonly ListedCluster[] | null;
  readonly filter: EditedLine;
  /** A name, so that the selection stays when clusters come and go. */
  readonly selected: string;
  /** Why the last switch or listing has failed; null if it has not. */
  readonly failure: string | null;
}

export interface Selection {
  /** The name of the node that keys act on. */
  readonly selected: string;
  /** The nodes chosen for a partition so far; null: the user is not choosing any. */
  readonly group: readonly string[] | null;
}

export interface ViewState extends Selection {
  readonly view: View;
  /** The selected row of the grid; 0 without shards. */
  readonly shard: ShardId;
  /** With shards, the log and the messages are those of the metadata group instead of the selected shard. */
  readonly showsMetadata: boolean;
  readonly overlay: 'help' | 'details' | null;
  /** Where the user is in the help. `top` is its first line on the screen. */
  readonly help: { readonly isAboutDetails: boolean; readonly showsWords: boolean; readonly top: number };
  /** Whether the rule that was at work last is explained, below the view. */
  readonly explainsRule: boolean;
  /** How many timeline entries are below the screen. */
  readonly scroll: number;
  /** The index of the selected log entry; null: the newest one. */
  readonly entry: number | null;
  readonly frozen: Frozen | null;
  /** Null for a live cluster, and until the replay has loaded. */
  readonly playback: Playback | null;
  /** The filter or key being typed; null if neither is. */
  readonly typedLine: EditedLine | null;
  /** What that line asks for instead, such as a time to live. */
  readonly linePrompt?: string | null;
  /** A question that the next key answers: y, or anything else for no. */
  readonly question: string | null;
  /** Why the last key did nothing; it replaces the key hints until the next key. */
  readonly remark?: string | null;
  /** The letters that wait to be keys or text; null if none does. */
  readonly pending: PendingKeys | null;
  /** The entry of the user's latest write; null if it is not known. */
  readonly written: OwnEntry | null;
  readonly filter: string;
  /** The key to look up on the ring and in the Paxos registers; empty: no key. */
  readonly key: string;
  /** What the user tries out on the ring; null: the view shows the ring of the cluster. */
  readonly whatIf: WhatIf | null;
  /** The change whose moves the user has hidden on the ring; without shards, its `formerNodes`. */
  readonly hiddenChange?: ClusterState['formerNodes'] | PlacementChange;
  /** The node that receives continuous writes; null: no continuous writes. */
  readonly writingThrough: string | null;
  /** The action in progress, such as `restart n1`. */
  readonly busy: string | null;
  /** The actions that wait for their turn. */
  readonly queued: readonly string[];
  /** Null unless the list of clusters is open. */
  readonly clusterList: ClusterListState | null;
  /** The cluster that is being opened; null if none is. */
  readonly switchingTo: string | null;
}

export const FIRST_STATE: Omit<ViewState, 'selected' | 'view'> = {
  shard: 0,
  showsMetadata: false,
  overlay: null,
  help: { isAboutDetails: false, showsWords: false, top: 0 },
  explainsRule: false,
  scroll: 0,
  entry: null,
  frozen: null,
  playback: null,
  typedLine: null,
  linePrompt: null,
  question: null,
  remark: null,
  pending: null,
  written: null,
  group: null,
  filter: '',
  key: '',
  whatIf: null,
  writingThrough: null,
  busy: null,
  queued: [],
  clusterList: null,
  switchingTo: null,
};
