/** A write of a client on its way to etcd. */

import type { Answer } from '../../replica/contract/engine.js';
import type { ClientCommand } from '../../store/command.js';
import type { Moment } from '../expiry/expiry-leases.js';
import type { HeldKey } from '../keys/held-key.js';
import type { NameRange } from '../keys/key-names.js';
import type { Draft } from '../parts/drafts.js';
import type { Trial } from '../trial.js';
import type { Contender } from '../turns/turn-taker.js';
import type { Place } from './pipeline.js';

export interface WriteTime extends Moment {
  /** How long all trials had taken by then. */
  readonly workedMs: number;
}

export interface Write extends Contender {
  readonly command: ClientCommand;
  /** Not null for a command that deletes every key in these ranges, whatever it is. */
  readonly deletes: readonly NameRange[] | null;
  readonly answer: Answer;
  /** Among the writes of its connection. Left out for one that has no others beside it. */
  readonly place?: Place | undefined;
  /** How many of its calls were lost without an effect, and why the last one was. */
  losses?: { readonly count: number; readonly text: string };
  /** See `Engine.write`. */
  readonly isWanted?: (() => boolean) | undefined;
  /** The command runs at this time. See `write-times.ts`. */
  time: WriteTime;
  /** Set once it has had to wait for the proof of an expiry. It sends nothing while it is `resting`. */
  proof?: 'resting' | 'awaited' | 'obtained';
  /** How often it has waited for new leases. */
  leaseWaits: number;
  /** When it arrived, on the monotonic clock. */
  readonly startedMs: number;
  /** What etcd had when its keys were read last. */
  known: ReadonlyMap<string, HeldKey>;
  /** How often another client has changed its keys first. */
  conflicts: number;
  /** Whether it is sent by itself, because etcd refused the call that it was in. */
  isAlone: boolean;
  /** Whether etcd has refused it with the operations for parts, so that its changes stay in the heads. */
  keepsTails: boolean;
  /** Its last run, which holds as long as its keys do. */
  trial: Trial | null;
  /** What it has stored beforehand, by key, and how often it has done so. */
  drafts: ReadonlyMap<string, Draft>;
  draftings: number;
  /** The work of its present attempt. Waiting for other gateways does not count, or each of their claims would cause a longer one. */
  attemptMs: number;
}
