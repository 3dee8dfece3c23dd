import { expect, it } from 'vitest';
import { ABSENT } from '../../../src/server/etcd/keys/held-key.js';
import { KeyNames } from '../../../src/server/etcd/keys/key-names.js';
import { decodeMessages, encodeMessage } from '../../../src/server/etcd/keys/message-list.js';
import { WatchedMessages } from '../../../src/server/etcd/watched-messages.js';
import { ChangeListeners } from '../../../src/server/store/changes/change-listeners.js';

it('keeps the layout of messages, and stops at bytes that are none', () => {
  const messages = [
    { isSharded: false, channel: 'a', payload: 'm1:\xff' },
    { isSharded: true, channel: '', payload: '' },
  ];
  const list = 'm1:4:am1:\xffs0:0:';
  expect(messages.map(encodeMessage).join('')).toBe(list);
  for (const rest of ['', 'other', 'm1:9:short']) expect([...decodeMessages(list + rest)]).toEqual(messages);
});

it('catches up only when a late stream has brought the newest messages, and watches only for subscribers', () => {
  const changes = Object.assign(new ChangeListeners(true), {
    isPolled: false,
    reachedRevision: 6,
    skippedMessageRevision: 8,
  });
  const names = new KeyNames('/p/');
  const source = new WatchedMessages({
    changes,
    client: { obstacle: null },
    names,
    reader: {
      read: (_names, done) => done(new Map([['/p/pubsub/messages', { ...ABSENT, modRevision: 7 }]]), 7),
    },
    readPast: async () => null,
    host: { nowMs: () => 0 },
    timeoutMs: 1000,
  });
  const seen: string[] = [];
  const audience = {
    isEmpty: false,
    deliver: () => void seen.push('message'),
    missed: () => void seen.push('gap'),
  };
  source.listen(audience);
  source.catchUp((failure) => seen.push(failure?.message ?? 'caught up'));
  changes.reachedRevision = 7;
  changes.changed({ revision: 7, changes: [{ kind: 'note', name: 'pubsub/messages', value: 'm1:1:ax' }] });
  source.tick();
  changes.missed();
  expect(seen).toEqual(['message', 'caught up', 'gap']);
  audience.isEmpty = true;
  source.tick();
  expect(changes.isEmpty).toBe(true);
});
