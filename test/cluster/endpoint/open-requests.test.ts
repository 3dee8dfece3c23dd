import { expect, test } from 'vitest';
import { OpenRequests } from '../../../src/cluster/endpoint/open-requests.js';

const MULTI = '*1\r\n$5\r\nMULTI\r\n';
const EXEC = '*1\r\n$4\r\nEXEC\r\n';

test.for([
  ['a request that is answered', 0, [MULTI, '+OK\r\n']],
  ['a request without a reply', 1, [EXEC]],
  ['a request that fails', 1, [EXEC, '-CLUSTERDOWN\r\n']],
  ['a pipeline with its first reply', 1, [MULTI + EXEC, '+OK\r\n']],
  ['the same in two packets', 1, [MULTI, EXEC, '+OK\r\n']],
] as const)('%s causes %i checks', ([, checks, packets]) => {
  const requests = new OpenRequests(() => {});
  const client = {};
  for (const packet of packets)
    requests[packet.startsWith('*') ? 'sent' : 'answered'](client, Buffer.from(packet));
  expect([requests.takeWaiting(), requests.takeWaiting()]).toEqual([checks === 1, false]);
});

test('requests that a node reports wait for two checks, since their replies are not seen', () => {
  const requests = new OpenRequests(() => undefined);
  requests.reported();
  expect([1, 2, 3].map(() => requests.takeWaiting())).toEqual([true, true, false]);
});
