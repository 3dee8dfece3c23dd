/** What a test and the thread of its cluster send each other. Answers are arrays in JSON, so that the test gets objects of its own realm. */
import type { MessagePort } from 'node:worker_threads';
import type { ErrorKind } from '../../base/errors/user-error.js';

/** `name`: `startCluster` or `connect` in the first call, then any method of the cluster or of its `LocalAccess`. */
export interface Call {
  readonly id: number;
  readonly name: string;
  readonly values: readonly unknown[];
}

/** Whether the call closes the client, or stops the whole cluster. */
export function isLastCall({ name, values }: Call): boolean {
  return name === 'close' || (name === 'stop' && values[0] === undefined);
}

/** Without a `kind`, it is a bug and not a `UserError`. */
export interface Failure {
  readonly message: string;
  readonly code?: string;
  readonly hint?: string | null;
  readonly kind?: ErrorKind;
}

export interface Answer {
  readonly id: number;
  readonly value?: unknown;
  readonly failure?: Failure;
}

/**
 * For properties, which cannot be awaited: the thread answers each message on `port`, and then sets `isAnswered` to 1. The message
 * is the handle of a lock, to ask whether it is lost, or null for the properties of the cluster.
 */
export interface PropertyChannel {
  readonly port: MessagePort;
  readonly isAnswered: Int32Array;
}

export const STOPPED = {
  code: 'CLUSTER_STOPPED',
  message: 'This cluster was stopped.',
  hint: 'Start another one.',
  kind: 'refused',
} as const;

export const CLOSED = {
  code: 'CLIENT_CLOSED',
  message: 'This client was closed.',
  hint: 'Connect again.',
  kind: 'refused',
} as const;
