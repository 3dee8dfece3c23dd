/** A watch of a pattern, whose node sends all changes of a prefix. */
import { expect, test } from 'vitest';
import { PushReply } from '../../../src/base/resp/reply.js';
import { WatchPosition } from '../../../src/cluster/api/watch-position.js';
import { scopeOf } from '../../../src/ui/cli/watch/watch-arguments.js';

test('the last change that matches ends its revision, so that a position does not repeat it', () => {
  const position = new WatchPosition(scopeOf(undefined, { match: String.raw`\x61\*:?1` }));
  expect(position.resume()).toEqual(['CHANGES', 'FOLLOW', 'PREFIX', 'a*:']);
  const sent = [
    ['flush', null],
    ['delete', 'a*:x1'],
    ['delete', 'a*:x2'],
  ];
  expect(position.receive(new PushReply(['changes', 7, sent]))).toMatchObject({
    changes: [
      { type: 'flush', last: false },
      { key: 'a*:x1', last: true },
    ],
  });
});
