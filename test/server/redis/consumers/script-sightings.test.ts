/** What real scripts do to consumers that have found nothing, on an engine with a leader and on one without. */
import { setImmediate } from 'node:timers/promises';
import { describe, expect, test } from 'vitest';
import { Sightings } from '../../../../src/server/replica/contract/sightings.js';
import { ABORT, ScriptCluster, UNTIMED } from '../../replica/script-cluster.js';
import { startHost } from '../harness.js';

const script = (text: string) => ['EVAL', text, '1', 's'];
const poll = (name: string) => `redis.call('xreadgroup', 'group', 'g', '${name}', 'streams', 's', '>')`;
const remove = (name: string) => `redis.call('xgroup', 'delconsumer', 's', 'g', '${name}')`;
const CREATE = 'XGROUP CREATE s g $ MKSTREAM';

async function start(engine: 'raft' | 'paxos') {
  const shared: string[] = [];
  const sightings = new Sightings(Date.now, ({ consumer }) => shared.push(consumer));
  const nodes = new ScriptCluster(engine);
  nodes.interpreter = { ...UNTIMED, withSightings: (...call) => host.server.withSightings(...call) };
  await nodes.restart();
  const host = await startHost({ sightings, realEngine: nodes.node('n1').replica!.engine });
  const client = await host.connect();
  const ask = async (...requests: (string | string[])[]) => {
    const expected = client.replies.length + requests.length;
    client.send(...requests);
    while (client.replies.length < expected) await Promise.all([nodes.pass(1), setImmediate()]);
    return client.next(requests.length);
  };
  const names = async () => ((await ask('XINFO CONSUMERS s g'))[0] as string[][]).map(([, name]) => name);
  return { ask, names, shared };
}

describe.each(['raft', 'paxos'] as const)('%s', (engine) => {
  test('a script sees its own changes, and an aborted one changes and shares nothing', async () => {
    const { ask, names, shared } = await start(engine);
    await ask(CREATE, 'XCLAIM s g waiting 0 1');
    const changes = `${poll('new')} ${remove('waiting')}`;
    const aborted = script(`${changes} redis.call('xgroup', 'destroy', 's', 'g') ${ABORT}`);
    expect(await ask(aborted)).toEqual(['-ERR it changed nothing']);
    expect([await names(), shared]).toEqual([['waiting'], ['waiting']]);
    expect(await ask(script(`${changes} return redis.call('xinfo', 'consumers', 's', 'g')`))).toEqual([
      [expect.arrayContaining(['new'])],
    ]);
    expect([await names(), shared]).toEqual([['new'], ['waiting', 'new', 'waiting']]);
  });

  test('scripts and commands of a pipeline count in their order', async () => {
    const { ask, names } = await start(engine);
    await ask(CREATE, script(`${poll('a')} ${poll('b')}`), 'XGROUP DELCONSUMER s g b', script(poll('c')));
    expect(await names()).toEqual(['a', 'c']);
  });
});

test('a transaction with an aborted script also drops what an earlier script did', async () => {
  const { ask, names } = await start('raft');
  await ask(CREATE, 'XCLAIM s g waiting 0 1', 'MULTI', script(remove('waiting')), script(ABORT), 'EXEC');
  expect(await names()).toEqual(['waiting']);
});

test('in a transaction, a script counts after the commands before it, and before those after it', async () => {
  const { ask, names } = await start('raft');
  const middle = script(`${remove('a')} ${remove('b')} ${poll('c')} ${poll('d')}`);
  await ask(
    'MULTI',
    CREATE,
    'XCLAIM s g a 0 1',
    middle,
    'XCLAIM s g b 0 1',
    'XGROUP DELCONSUMER s g c',
    'EXEC',
  );
  expect(await names()).toEqual(['b', 'd']);
});

test('a script does not start before the reply to a command that could undo its consumers', async () => {
  const host = await startHost();
  const client = await host.connect();
  const events: string[] = [];
  host.engine.write = (command, answer) => {
    const name = command.kind === 'single' ? command.arguments[0] : command.kind;
    events.push(`${name} starts`);
    void setImmediate().then(() => {
      events.push(`${name} ends`);
      answer(0);
    });
  };
  await client.ask(CREATE, script(poll('a')));
  expect(events).toEqual(['XGROUP starts', 'XGROUP ends', 'EVAL starts', 'EVAL ends']);
});
