import { expect, it, onTestFinished } from 'vitest';
import { processHost } from '../../../src/base/system/process-host.js';
import { followMessages, type MessageOptions } from '../../../src/cluster/client/follow-messages.js';
import type { SentMessage } from '../../../src/contracts/trace/peer-message.js';
import { eventually } from '../../eventually.js';
import { type Host, startHost } from '../../server/redis/harness.js';
import { deadAddress } from './listening-node.js';

const VOTE_REQUEST = {
  type: 'raft',
  message: { type: 'requestVote', groupId: 1, term: 4, preVote: false },
} as Parameters<Host['messages']['sent']>[1];

async function follow(
  host: Host,
  changes: Partial<MessageOptions> = {},
): Promise<{ received: SentMessage[]; stop: () => void }> {
  const received: SentMessage[] = [];
  const members = [{ id: 'n1', host: '127.0.0.1', clientPort: host.port }, await deadAddress('n2')];
  const options = { members, password: null, clusterId: 'cluster-1', engine: 'raft', ...changes } as const;
  const stop = followMessages({ ...options, host: processHost }, (message) => received.push(message));
  onTestFinished(stop);
  return { received, stop };
}

it('receives the messages that a node sends, until it is stopped', async () => {
  const host = await startHost();
  const { received, stop } = await follow(host);
  await eventually(() => expect(host.messages.isFollowed).toBe(true));
  host.messages.sent('n2', VOTE_REQUEST, () => 0);
  await eventually(() => expect(received).toMatchObject([{ from: 'n1', to: 'n2', message: { term: 4 } }]));
  stop();
  await eventually(() => expect(host.messages.isFollowed).toBe(false));
});

it('does not follow a node of another cluster that has taken the port', async () => {
  let reports = 0;
  const members = (): [] => {
    reports += 1;
    return [];
  };
  const host = await startHost({ information: { members } });
  await follow(host, { clusterId: 'another' });
  // The second report is requested after the first one was rejected.
  await eventually(() => expect(reports).toBeGreaterThan(1));
  expect(host.messages.isFollowed).toBe(false);
});
