/** A push that is encoded once for many connections. */
import { expect, it } from 'vitest';
import { BytesReply, OK, PushReply, type Reply, SharedPushReply } from '../../../src/base/resp/reply.js';
import { replyBytesMax } from '../../../src/base/resp/reply-size.js';
import { bytesOf, type ProtocolVersion, ReplyWriter } from '../../../src/base/resp/reply-writer.js';

function encoded(reply: Reply, protocol: ProtocolVersion): string {
  const writer = new ReplyWriter();
  for (const each of [OK, reply, OK] as const) writer.write(each, protocol);
  let text = '';
  while (writer.length > 0) text += bytesOf(writer.take()).toString('latin1');
  return text;
}

it('has the bytes of a plain push in both protocols, also after others were encoded', () => {
  const pushes = [1, 100_000, 5].map(
    (length) => new SharedPushReply(['changes', length, [null, new BytesReply(Buffer.alloc(length, 'v'))]]),
  );
  for (const protocol of [2, 3, 2, 3] as const) {
    for (const push of pushes) {
      const plain = new PushReply(push.items);
      expect(encoded(push, protocol) === encoded(plain, protocol)).toBe(true);
      expect(replyBytesMax(push)).toBe(replyBytesMax(plain));
    }
  }
});
