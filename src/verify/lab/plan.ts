/** What a run is asked to do, and its bounds. */
import { FAULT_KINDS, type FaultKind, type TestName } from './catalog.js';
import type { FieldNames } from './reader/reading.js';

export const NODES_MIN = 3;
/** Few learners store anything, and without that no node survives a restart. */
export const USUAL_FAULTS: readonly FaultKind[] = FAULT_KINDS.filter((kind) => kind !== 'kill');

/** Tells each node its own folder, which survives its restarts. */
export const FOLDER_VARIABLE = 'CONCLAVE_LAB_FOLDER';

export interface LabSetup {
  readonly command: readonly string[];
  readonly nodes: number;
  readonly fields: FieldNames;
  /** How long a process may take to answer `init`. */
  readonly initMs: number;
  /** The run is shown in the dashboard, where the user sends the requests and injects the faults. */
  readonly isInteractive?: boolean;
}

export interface LabPlan extends LabSetup {
  readonly seed: number;
  readonly faults: readonly FaultKind[];
  /** Without it, all tests run that the faults allow. */
  readonly only?: readonly TestName[] | undefined;
  /** How often each test must pass. Once is the default. */
  readonly repeat?: number | undefined;
  /** The run goes on after a finding. */
  readonly keepsGoing?: boolean;
  /** A test that was chosen but not reached makes the verdict unknown. */
  readonly isStrict?: boolean;
  /** How long the last stage lasts. With null, the run takes the usual time, or goes on until every test has been tried. */
  readonly durationMs: number | null;
  /** How long a cluster may be without a leader or without answers. Slow elections extend it. */
  readonly stallMs: number;
}

/** As in Maelstrom. */
export const INIT_MS = 10_000;
export const STALL_MS = 20_000;
export const USUAL_DURATION_MS = 60_000;
export const EXTENDED_MS_MAX = 600_000;

export const LINE_LENGTH_MAX = 4 * 2 ** 20;
/**
 * A node floods the network if it sends more than this before conclave has been idle for `FLOOD_IDLE_MS`. A rate by the clock would not do,
 * since a slow machine cannot even read that fast.
 */
export const FLOOD_MESSAGES_MAX = 10_000;
export const FLOOD_IDLE_MS = 1000;
/** Drawing the dashboard can leave a slow machine no idle time at all, so there this share of all time counts as idle too. */
export const FLOOD_DRAWING_SHARE = 0.1;
/** For the messages that are held back, and for those that wait for a paused node. The network drops further ones. */
export const QUEUED_MESSAGES_MAX = 1000;
/** What a node has not read from its input. The network drops further messages. */
export const UNREAD_BYTES_MAX = 16 * 2 ** 20;
export const RECORDING_BYTES_MAX = 200_000_000;
/** For each node. */
export const LOG_BYTES_MAX = 20_000_000;
