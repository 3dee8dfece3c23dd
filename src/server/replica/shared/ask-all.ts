/** Asks several shards, groups of locks or keys at once, and waits for all of them. */
import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import type { Answer } from '../contract/engine.js';

/** `done` gets the results in the order of `parts`. */
export function askEach<Part, Result = Reply>(
  parts: readonly Part[],
  ask: (part: Part, answer: (result: Result) => void) => void,
  done: (results: readonly Result[]) => void,
): void {
  const results: Result[] = [];
  let left = parts.length;
  if (left === 0) done(results);
  for (const [at, part] of parts.entries()) {
    ask(part, (result) => {
      results[at] = result;
      left -= 1;
      if (left === 0) done(results);
    });
  }
}

/** Calls `fail` with the first error among the replies, or else `next`. */
export function askAll<Part>(
  parts: readonly Part[],
  ask: (part: Part, answer: Answer) => void,
  fail: (error: ErrorReply) => void,
  next: (replies: readonly Reply[]) => void,
): void {
  askEach(parts, ask, (replies) => {
    const error = replies.find((reply) => reply instanceof ErrorReply);
    if (error === undefined) next(replies);
    else fail(error);
  });
}
