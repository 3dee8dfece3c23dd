/** Reads every key after a measurement and compares it with the acknowledged writes. */
import type { Backend } from '../../cluster/api/backend.js';
import type { FinalValues, WrongValue } from '../check/final-values.js';

const READ_BACK_TIMEOUT_MS = 10_000;
const KEYS_AT_ONCE = 100;

export interface ReadBack {
  readonly keys: number;
  readonly broken: readonly WrongValue[];
}

/** Rejects with ClientError if no node answers. */
export async function readBack(
  backend: Backend,
  expected: FinalValues,
  signal: AbortSignal,
): Promise<ReadBack> {
  const { keys } = expected;
  const store = await backend.keys({
    nodes: null,
    consistency: 'linearizable',
    timeoutMs: READ_BACK_TIMEOUT_MS,
  });
  const broken: WrongValue[] = [];
  try {
    for (let from = 0; from < keys.length; from += KEYS_AT_ONCE) {
      signal.throwIfAborted();
      for (const { key, value } of await store.read(keys.slice(from, from + KEYS_AT_ONCE))) {
        const judged = expected.judge(key, value);
        if (judged !== null) broken.push(judged);
      }
    }
  } finally {
    store.close();
  }
  return { keys: keys.length, broken };
}
