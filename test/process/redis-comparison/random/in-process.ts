/** Plays a script on a store in this process, which is replaced by its own snapshot now and then. */
import { expect } from 'vitest';
import { ReplyDecoder } from '../../../../src/base/resp/reply-decoder.js';
import { bytesOf, ReplyWriter } from '../../../../src/base/resp/reply-writer.js';
import { withSightings } from '../../../../src/server/redis/consumers/sighted-replies.js';
import { Sightings } from '../../../../src/server/replica/contract/sightings.js';
import type { ConsumerCall } from '../../../../src/server/store/commands/scripts/interpreter.js';
import { digestOf, Machine, replayed, restored, snapshotOf } from '../../../server/store/machine.js';
import type { Script } from '../script.js';

const LINES_BETWEEN_SNAPSHOTS = 97;

/** Returns the bytes of each reply. A replica that has only applied the log must end with the same data. */
export function playInProcess({ lines }: Script, protocol: 2 | 3): readonly string[] {
  const decoder = new ReplyDecoder({ replyBytesMax: 1 << 28, depthMax: 2 });
  const writer = new ReplyWriter();
  const log: Uint8Array[] = [];
  let machine = new Machine();
  const sightings = new Sightings(
    () => machine.nowMs,
    () => undefined,
  );
  const answers = lines.map(({ bytes }, at) => {
    if (at % LINES_BETWEEN_SNAPSHOTS === 0) machine = new Machine(restored(snapshotOf(machine.store), 1000));
    decoder.push(bytes);
    const [name = '', ...rest] = decoder.next() as string[];
    const call: ConsumerCall = {
      database: 0,
      words: [name.toUpperCase(), ...rest],
      reply: machine.call(name, ...rest),
    };
    writer.write(
      withSightings(sightings, call, sightings.nextMs(), (words) => machine.call(...words)),
      protocol,
    );
    log.push(...machine.log.splice(0));
    let answer = '';
    while (writer.length > 0) answer += bytesOf(writer.take()).toString('latin1');
    return answer;
  });
  expect(digestOf(replayed(log))).toBe(digestOf(machine.store));
  return answers;
}
