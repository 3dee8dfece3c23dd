/** A planned fault as plain data, so that a schedule can be displayed, shrunk and replayed. */
import type { NodeId } from '../../../protocols/consensus/types.js';

/**
 * The nodes that a fault strikes. `leader` is the node that leads when the fault begins. `new leader` delays
 * the fault until shortly after the next election, without changing its length.
 */
export type FaultTarget = 'leader' | 'new leader' | readonly NodeId[];

/** The part of a fault that its kind draws. */
export interface DrawnFault {
  readonly target: FaultTarget;
  /** The strength of the fault; its meaning depends on the kind. */
  readonly amount: number;
}

/** A fault with its times, in virtual milliseconds since the start. */
export interface PlannedFault extends DrawnFault {
  readonly name: string;
  readonly atMs: number;
  readonly untilMs: number;
  /** As in a schedule. They take the place of the target and the amount. */
  readonly words?: readonly string[];
  /** Only in the steps of a run: why the fault was not possible. */
  readonly refusal?: string;
}
