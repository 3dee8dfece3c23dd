/** Answers SET and GET without reading them: the second byte of a request says how long it is. */
import { getRequest, putRequest } from '../protocols/redis/redis-conversation.js';
import { benchValue } from '../protocols/request-template.js';
import type { Answerer, Write } from './answerer.js';

/** SET has three arguments, GET has two: a request starts with `*3` or `*2`. */
const THREE = 0x33;

export function redisAnswerer(valueBytes: number, write: Write): Answerer {
  const put = { bytes: putRequest(valueBytes).bytes.length, answer: Buffer.from('+OK\r\n') };
  const value = Buffer.from(`$${valueBytes}\r\n${benchValue(valueBytes)}\r\n`);
  const get = { bytes: getRequest().bytes.length, answer: value };
  let request = put;
  let received = 0;
  return (chunk) => {
    const answers: Buffer[] = [];
    for (let at = 0; at < chunk.length;) {
      if (received === 1) request = chunk[at] === THREE ? put : get;
      const taken = received === 0 ? 1 : Math.min(request.bytes - received, chunk.length - at);
      received += taken;
      at += taken;
      if (received < request.bytes) continue;
      answers.push(request.answer);
      received = 0;
    }
    if (answers.length > 0) write(Buffer.concat(answers));
  };
}
