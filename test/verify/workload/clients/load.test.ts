/** What clients record, and how they find a node. */
import { expect, it, onTestFinished } from 'vitest';
import { ErrorReply, OK } from '../../../../src/base/resp/reply.js';
import type { HistoryCommand } from '../../../../src/verify/check/history.js';
import { Load } from '../../../../src/verify/workload/clients/load.js';
import { RoamingClient } from '../../../../src/verify/workload/clients/roaming-client.js';
import { OperationLog, single } from '../../../../src/verify/workload/operation-log.js';
import type { ListeningNode } from '../../../cluster/client/listening-node.js';
import { targetOf } from '../../../process/target.js';
import { useSteadyClock } from '../../../steady-clock.js';
import { listen } from './listening-cluster.js';

/** Pipelines the commands, and returns the outcome and the response of each. */
async function record(
  node: ListeningNode,
  commands: HistoryCommand[],
  answerMsMax = 5000,
): Promise<string[]> {
  const log = new OperationLog(() => performance.now());
  const next = () => commands.splice(0).map((command) => ({ command }));
  const load = new Load(
    targetOf({ members: [node.address] }),
    [{ name: 'c1', node: 0, answerMsMax, next }],
    log,
  );
  await load.start();
  load.close();
  return log.operations
    .toSorted((one, other) => one.invokedMs - other.invokedMs)
    .map(
      ({ outcome, response }) =>
        `${outcome} ${response instanceof ErrorReply ? response.message.split(' ')[0] : 'OK'}`,
    );
}

it('a client whose node is replaced between two commands moves to the new member', async () => {
  const [former, added] = [await listen('n1'), await listen('n4')];
  const cluster = { members: [former.address] };
  const client = new RoamingClient(targetOf(cluster), { node: 0, answerMsMax: 5000 });
  onTestFinished(() => client.close());
  expect(await client.connect()).toBe('n1');
  await former.stop();
  await expect.poll(() => client.node).toBeNull();
  await expect(client.connect()).rejects.toMatchObject({ code: 'UNREACHABLE' });
  cluster.members = [added.address];
  expect(await client.connect()).toBe('n4');
  client.close();
  await expect(client.connect()).rejects.toThrow('closed');
});

it('each command of a pipeline has its own outcome', async () => {
  const node = await listen('n1', ([, code]) =>
    code === 'OK' ? OK : new ErrorReply(`${code} reason`, 'received'),
  );
  const commands = ['CLUSTERDOWN', 'MISCONF', 'ERR', 'UNKNOWNOUTCOME', 'OK'].map((code) =>
    single('INCR', code),
  );
  expect(await record(node, commands)).toEqual([
    'refused NO_QUORUM',
    'refused MISCONF',
    'acknowledged ERR',
    'unknown UNKNOWN_OUTCOME',
    'acknowledged OK',
  ]);
});

it('a write without an answer has an unknown outcome, and is not sent again', async () => {
  // After a stall, the client would give up before the node has read the write.
  useSteadyClock();
  const node = await listen('n1', () => undefined);
  expect(await record(node, [single('INCR', 'a')], 50)).toEqual(['unknown TIMEOUT']);
  expect(node.commands.filter((name) => name === 'INCR')).toHaveLength(1);
});

it('a transaction that fails before EXEC is refused', async () => {
  const node = await listen('n1', ([name], socket) => (name === 'MULTI' ? OK : void socket.destroy()));
  expect(await record(node, [{ kind: 'transaction', commands: [['INCR', 'a']] }])).toEqual([
    expect.stringMatching(/^refused/),
  ]);
  expect(node.commands).not.toContain('EXEC');
});
