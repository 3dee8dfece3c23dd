/** Takes a program's calls and returns their answers in batches. One by one, each would cost a system call to a node and a wake-up of the program. */
import { type MessagePort, receiveMessageOnPort } from 'node:worker_threads';
import type { Call } from './thread-messages.js';

/** Replies are read between the batches, so a flood of calls neither piles up in the client nor delays the renewal of a lease. */
const CALLS_AT_ONCE = 256;
const ANSWERS_LENGTH_MAX = 1024 * 1024;

/** Starts the calls in their order. `answer` gives the JSON of an `Answer`, and never rejects. */
export function serveCalls(port: MessagePort, answer: (call: Call) => Promise<string>): void {
  const batches: Call[][] = [];
  let answers = '';
  const send = (): void => {
    if (answers !== '') port.postMessage(`[${answers}]`);
    answers = '';
  };
  const collect = (text: string): void => {
    if (answers.length + text.length > ANSWERS_LENGTH_MAX) send();
    if (answers === '') process.nextTick(send);
    answers += answers === '' ? text : `,${text}`;
  };
  const startBatch = (): void => {
    for (const call of batches.shift() ?? []) void answer(call).then(collect);
    if (batches.length > 0) setImmediate(startBatch);
  };
  port.on('message', (first: Call) => {
    const isIdle = batches.length === 0;
    for (let call: Call | undefined = first; call !== undefined; call = receiveMessageOnPort(port)?.message) {
      const last = batches.at(-1);
      if (last !== undefined && last.length < CALLS_AT_ONCE) last.push(call);
      else batches.push([call]);
    }
    if (isIdle) startBatch();
  });
}
