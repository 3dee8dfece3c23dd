/** Explains an outdated response by the change that it misses. */
import { compileOperation } from './compiled-operation.js';
import type { Operation } from './history.js';
import { KeyValueModel } from './model/key-value-model.js';
import type { KeyState } from './model/values.js';
import { sameReply } from './same-reply.js';
import type { Violation } from './verdict.js';

/**
 * The operation after which the response of `outdated` was no longer right, in the order that explains most responses. Null if
 * it was never right, or still is.
 */
export function missedChange({ keys, placed }: Violation, outdated: Operation): Operation | null {
  const model = new KeyValueModel(new Map(keys.map((key, number) => [key, number])));
  const { action } = compileOperation(outdated);
  const isRightIn = (state: KeyState): boolean =>
    sameReply(model.step(state, action).reply, outdated.response);
  let state = model.init();
  let isRight = isRightIn(state);
  let missed: Operation | null = null;
  for (const operation of placed) {
    if (operation === outdated) continue;
    const next = model.step(state, compileOperation(operation).action).state;
    if (next === state) continue;
    state = next;
    const wasRight = isRight;
    isRight = isRightIn(state);
    if (isRight) missed = null;
    else if (wasRight) missed = operation;
  }
  return missed;
}
