/** The notices about nodes whose commands cannot be followed. */
import { expect, onTestFinished, test } from 'vitest';
import { OK } from '../../../src/base/resp/reply.js';
import { processHost } from '../../../src/base/system/process-host.js';
import { ClusterCommands } from '../../../src/cluster/client/follow-commands.js';
import { deadAddress, greeting, ListeningNode } from './listening-node.js';

test('the loss and the return of a node are each told once, and also in the past tense', async () => {
  const address = await deadAddress('n1');
  const notices: unknown[] = [];
  const commands = new ClusterCommands({ onSeen: () => {}, onNotice: (...texts) => notices.push(texts) });
  onTestFinished(() => commands.close());
  await commands.change({ host: processHost, members: [address], password: null });
  const node = await ListeningNode.start(
    'n1',
    greeting(() => OK),
    address.clientPort,
  );
  onTestFinished(() => node.stop());
  await expect
    .poll(() => notices)
    .toEqual([
      ['n1 does not answer. Its commands are shown when it does.', 'n1 did not answer.'],
      ['n1 answers, and its commands are shown.', 'n1 was silent until here.'],
    ]);
});
