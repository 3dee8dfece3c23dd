/** Checks what callers without types may get wrong. The functions throw usage errors. */

import { usageError } from '../../base/errors/user-error.js';
import type { BinaryString } from '../../base/resp/reply.js';
import { toBinary } from '../../base/text/binary-text.js';
import { WAIT_MS_MAX } from '../../base/text/duration.js';
import { isToken, lockNameOf } from '../api/lock-checks.js';
import type { Fence } from './client.js';

const TIMEOUT_MS = 10_000;

/** The time limit of each call, given the one that the user has named. */
export function timeoutMsOf(named: number | undefined): number {
  return Math.min(named ?? TIMEOUT_MS, WAIT_MS_MAX);
}

export function requireText(text: string): string {
  if (typeof text === 'string') return text;
  throw usageError('USAGE', `Expected a string, not ${JSON.stringify(text)}.`, 'Convert it with String().');
}

export function encoded(text: string): BinaryString {
  return toBinary(requireText(text));
}

export function encodedCommand(command: readonly string[]): readonly BinaryString[] {
  if (command.length === 0) throw usageError('USAGE', 'The command is missing.', "For example: exec('PING')");
  return command.map(encoded);
}

export function encodedFence({ name, token }: Fence): Fence {
  if (typeof name === 'string' && isToken(token)) return { name: lockNameOf(name), token };
  throw usageError(
    'BAD_FENCE',
    'A fence is a lock, or an object with its name and token.',
    'Is an await missing?',
  );
}

export function requireNumber(name: string, value: number | undefined, least: number): void {
  if (value === undefined || (typeof value === 'number' && value >= least)) return;
  throw usageError(
    'BAD_NUMBER',
    `${name} must be a number of at least ${least}, not ${JSON.stringify(value)}.`,
  );
}
