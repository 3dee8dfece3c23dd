/** Complete sessions on a cluster within the test process: output, settings and interruptions. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Interruption } from '../../../../src/base/system/interruption.js';
import { NodeConnection } from '../../../../src/cluster/client/node-connection.js';
import type { CommandTable } from '../../../../src/ui/cli/command-table.js';
import { Capture } from '../../../../src/ui/repl/session/capture.js';
import { eventually } from '../../../eventually.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { openTestSession } from '../open-test-session.js';

describe('a line', () => {
  test('has the output and the exit code of the command', async () => {
    const { session } = await openTestSession();
    for (const [line, output, exitCode] of [
      ['put a 1', 'OK\n', 0],
      ['get a', '1\n', 0],
      ['SET b "two words"', 'OK\n', 0],
      ['MGET a b missing', '1) 1\n2) two words\n3) (nil)\n', 0],
      ['get missing', 'Error: There is no key missing.\nTo see what happened to it: revisions missing\n', 1],
      ['INCR b', 'Error: The cluster rejected the command: value is not an integer or out of range\n', 1],
      ['get "a', expect.stringMatching(/^Error: A quote is not closed/), 2],
      ['nonsense', 'Error: There is no command "nonsense".\nList all commands with: help\n', 2],
      ['', '', 0],
    ] as const) {
      expect(await session.run(line), line).toEqual({ output, exitCode, ok: exitCode === 0, leaves: false });
    }
    expect(await session.run('quit')).toMatchObject({ ok: true, leaves: true });
  });

  test('is repeated until it fails', async () => {
    const { ask, cluster } = await openTestSession();
    expect(await ask('3 incr a')).toBe('1\n2\n3\n');
    expect(await ask('3 get missing')).toBe(
      'Error: There is no key missing.\nTo see what happened to it: revisions missing\n',
    );
    const asked = cluster.nodes.flatMap(({ engine }) => engine.asked);
    expect(asked.filter((one) => one === 'read GET missing')).toHaveLength(1);
  });

  test('waits for the previous line', async () => {
    const { ask } = await openTestSession();
    expect(await Promise.all(['put a 1', 'INCR a', 'get a'].map(ask))).toEqual([
      'OK\n',
      '(integer) 2\n',
      '2\n',
    ]);
  });

  test('reports a lost quorum for conclave and Redis commands', async () => {
    const { ask } = await openTestSession();
    expect(await ask('kill n1,n2')).toBe('n1 killed\nn2 killed\n');
    const error = 'Error: The cluster has no quorum. Nothing was done.\nStart some nodes.\n';
    expect(await ask('get a')).toContain(error);
    expect(await ask('GET a')).toContain(error);
    await ask('start n1,n2');
    expect(await ask('GET a')).toBe('(nil)\n');
  });
});

describe('a setting', () => {
  test('applies to later commands, unless a flag overrides it', async () => {
    const { ask, cluster } = await openTestSession();
    const asked = (id: string): readonly string[] => cluster.node(id).engine.asked.splice(0);
    expect(await ask('.at n2')).toBe('at n2\n');
    await ask('get a');
    await ask('GET a');
    await ask('get a --at n3');
    expect([asked('n1'), asked('n2'), asked('n3')]).toEqual([
      [],
      ['read GET a', 'read GET a'],
      ['read GET a'],
    ]);
    await ask('.consistency stale');
    await ask('get a');
    await ask('GET a');
    expect(asked('n2')).toEqual(['stale GET a', 'stale GET a']);
  });

  test('.cluster resets .at', async () => {
    const { ask } = await openTestSession();
    await ask('.at n2');
    await ask('.cluster other');
    expect(await ask('.at')).toBe('at any\n');
  });

  test('stays unchanged if the new value is invalid', async () => {
    const { session, ask } = await openTestSession();
    const before = { ...session.settings };
    for (const [line, error] of [
      [
        '.at n22',
        'Error: .at: There is no node "n22".\nDid you mean n2? Known: n1, n2, n3, any, leader, random.',
      ],
      ['.mode tables', 'Error: .mode: "tables" is not a valid choice.'],
      ['.timeout never', 'Error: .timeout: '],
      ['.timr on', 'Error: There is no setting ".timr".\nDid you mean ".timer"?'],
      ['.timer on off', 'Error: ".timer" takes one value.\nUsage: .timer auto|on|off'],
      ['.output /', 'Error: Cannot write to /: '],
    ]) {
      expect(await ask(line!), line).toContain(error);
    }
    expect(session.settings).toEqual(before);
  });

  test('.mode sets the format of answers and errors', async () => {
    const { ask } = await openTestSession();
    await ask('SET a "x\\n\\x07"');
    expect(await ask('GET a')).toBe('"x\\n\\a"\n');
    await ask('.mode raw');
    expect(await ask('MGET a missing')).toBe('x\n\\a\n\n');
    await ask('.mode json');
    expect(JSON.parse(await ask('GET a'))).toEqual({ reply: 'x\n\u0007' });
    expect(JSON.parse(await ask('get a'))).toEqual({ key: 'a', value: 'x\n\u0007' });
    expect(JSON.parse(await ask('get missing'))).toMatchObject({ error: { code: 'KEY_NOT_FOUND' } });
    expect(JSON.parse(await ask('.at'))).toEqual({ at: 'any' });
    expect(JSON.parse(await ask('get "a'))).toMatchObject({ error: { code: 'UNBALANCED_QUOTES' } });
  });

  test('.output writes answers to a file, but not errors', async () => {
    const { ask } = await openTestSession();
    const file = join(temporaryFolder(), 'answers');
    await ask('put a 1');
    expect(await ask(`.output ${file}`)).toBe(`output ${file}\n`);
    expect(await ask('get a')).toBe('');
    expect(await ask('get missing')).toBe('Error: There is no key missing.\n');
    expect(await ask('GET a')).toBe('');
    expect(await ask('.output screen')).toBe('output screen\n');
    expect(await ask('get a')).toBe('1\n');
    expect(readFileSync(file, 'utf8')).toBe('1\n1\n');
    expect(await ask(`.output ${file}`)).toBe(`Replaced ${file} (4 bytes).\noutput ${file}\n`);
  });

  test('in JSON mode, the answer of .output names the replaced file', async () => {
    const { ask } = await openTestSession();
    const file = join(temporaryFolder(), 'seed.redis');
    writeFileSync(file, 'SET a 1\n');
    await ask('.mode json');
    const replaced = { file, bytes: 8, keptAs: `${file}.replaced` };
    expect(JSON.parse(await ask(`.output ${file}`))).toEqual({ output: file, replaced });
    expect(readFileSync(replaced.keptAs, 'utf8')).toBe('SET a 1\n');
  });

  test('.timer shows how long commands take, but not settings', async () => {
    const { ask } = await openTestSession();
    expect(await ask('.timer on')).toBe('timer on\n');
    expect(await ask('GET a')).toMatch(/^\(nil\)\n\(\d+(\.\d)? ms\)\n$/);
    expect(await ask('.timer auto')).toBe('timer auto\n');
    expect(await ask('GET a')).toBe('(nil)\n');
  });
});

describe('the state of the connection', () => {
  test('has a transaction until EXEC, which rejects conclave commands on keys', async () => {
    const { ask, session } = await openTestSession();
    expect(await ask('MULTI')).toBe('OK\n');
    expect(session.prompt()).toMatchObject({ inTransaction: true });
    expect(await ask('set a 1')).toBe('QUEUED\n');
    expect(await ask('put a 2')).toContain('cannot be part of a transaction');
    expect(await ask('.at n2')).toContain('Cannot change ".at" now');
    expect(await ask('.timer off')).toBe('timer off\n');
    expect(await ask('incr a')).toBe('QUEUED\n');
    expect(await ask('exec')).toBe('1) OK\n2) (integer) 2\n');
    expect(session.prompt()).toMatchObject({ inTransaction: false });
    expect(await ask('.at n2')).toBe('at n2\n');
  });

  test('has a selected database until RESET, which the prompt shows', async () => {
    const { ask, session } = await openTestSession();
    await ask('SELECT 3');
    await ask('SET there 1');
    expect(session.prompt()).toMatchObject({ database: 3 });
    expect(await ask('get there')).toBe('1\n');
    await ask('RESET');
    expect(session.prompt()).toMatchObject({ database: 0 });
    expect(await ask('GET there')).toBe('(nil)\n');
  });

  test('has the database that a transaction selects only after EXEC', async () => {
    const { ask, session } = await openTestSession();
    for (const line of ['MULTI', 'SELECT 2', 'DISCARD', 'MULTI', 'SELECT 3', 'SELECT 99']) await ask(line);
    expect(session.prompt()).toMatchObject({ database: 0 });
    expect(await ask('EXEC')).toMatch(/^1\) OK\n2\) \(error\)/);
    expect(session.prompt()).toMatchObject({ database: 3 });
  });
});

describe('Ctrl-C', () => {
  test('interrupts a read at once, and the session continues', async () => {
    const { session, cluster, ask } = await openTestSession();
    for (const line of ['get a', 'GET a']) {
      for (const node of cluster.nodes) node.pause();
      const interrupt = new AbortController();
      const answer = session.run(line, { signal: interrupt.signal });
      await eventually(() => expect(cluster.nodes.some(({ engine }) => engine.open > 0)).toBe(true));
      interrupt.abort();
      expect(await answer).toMatchObject({
        exitCode: 130,
        output: 'Error: Interrupted; the pending command was not carried out.\n',
      });
      for (const node of cluster.nodes) node.resume();
      expect(await ask(line)).toContain(line === 'GET a' ? '(nil)' : 'no key a');
    }
  });

  test('reports that the outcome of a pending write is unknown', async () => {
    const { session, cluster } = await openTestSession();
    for (const node of cluster.nodes) node.pause();
    const interrupt = new AbortController();
    const answer = session.run('put a 1', { signal: interrupt.signal });
    await eventually(() => expect(cluster.nodes.some(({ engine }) => engine.open > 0)).toBe(true));
    interrupt.abort();
    const { exitCode, output } = await answer;
    expect(exitCode).toBe(1);
    expect(output).toMatch(/may or may not/);
  });

  test('ends a blocked command, which has no timeout, and it takes nothing afterwards', async () => {
    const { ask, cluster, session } = await openTestSession();
    const call = vi.spyOn(NodeConnection.prototype, 'call');
    onTestFinished(() => call.mockRestore());
    const interrupt = new AbortController();
    const answer = session.run('BLPOP q 0', { signal: interrupt.signal });
    await eventually(() =>
      expect(cluster.nodes.flatMap(({ engine }) => engine.asked)).toContain('read #SUPPLY q'),
    );
    expect(call.mock.calls.find(([words]) => words[0] === 'BLPOP')?.[1]).toBeGreaterThan(1e9);
    interrupt.abort();
    expect(await answer).toMatchObject({
      exitCode: 130,
      output: expect.stringMatching(/Interrupted; an element/),
    });
    expect([await ask('RPUSH q a'), await ask('LLEN q')]).toEqual(['(integer) 1\n', '(integer) 1\n']);
  });

  test('ends a command that would run forever', async () => {
    const { session, cluster } = await openTestSession();
    const interrupt = new AbortController();
    const sink = new Capture();
    const answer = session.run('events --follow --text', { signal: interrupt.signal, sink });
    cluster.node('n2').record({ type: 'peerDown', term: 1, peer: 'n3' });
    await eventually(() => expect(sink.text).toContain('n3'));
    interrupt.abort();
    expect(await answer).toMatchObject({ exitCode: 130, output: '' });
  });

  test('returns after a second if the command does not react', async () => {
    let write = (_: string): void => undefined;
    const flags = [{ name: 'json', spellings: ['--json'], valueName: null, choices: [] }];
    const table: CommandTable = {
      entries: [{ name: 'wait', summary: '', arguments: [], flags }],
      standalone: [],
      run: (_, __, context) => {
        write = (text) => context.write(text);
        return new Promise<never>(() => undefined);
      },
      help: async () => '',
    };
    const { session } = await openTestSession({ table });
    const sink = new Capture();
    const answer = await session.run('wait', { signal: AbortSignal.timeout(1), sink });
    write('too late');
    expect(answer.exitCode).toBe(130);
    expect(sink.text).toBe('Error: Interrupted; the command is still finishing in the background.\n');
  });

  test('closed output is not an error, and a pending write still finishes', async () => {
    const { session, cluster, ask } = await openTestSession();
    for (const node of cluster.nodes) node.pause();
    const gone = new AbortController();
    const answer = session.run('put a 1', { signal: gone.signal });
    await eventually(() => expect(cluster.nodes.some(({ engine }) => engine.open > 0)).toBe(true));
    gone.abort(Interruption.unread);
    for (const node of cluster.nodes) node.resume();
    expect(await answer).toMatchObject({ exitCode: 0 });
    expect(await ask('get a')).toBe('1\n');
  });
});

test('help describes commands, topics, Redis commands and settings', async () => {
  const { ask } = await openTestSession();
  for (const [line, part] of [
    [
      'help all',
      /^Commands, .*\n {2}check .*\n {2}kill +node kill\n.*\n {2}\.consistency linearizable\|stale\s+whether reads/s,
    ],
    ['help kill', /^USAGE\n {2}\$ conclave node kill SELECTOR/],
    ['help rewind', /\n\nMANUAL\n {2}\/.*\/docs\/developing\/history-and-undo\.md\n$/],
    ['put --help', /^USAGE\n {2}\$ conclave put KEY VALUE/],
    ['config', /^Commands of config:\n {2}config get +Print a setting\.\n/],
    ['? setnx', /^SETNX key value\n\nA Redis command/],
    ['help .timer', /^\.timer auto\|on\|off\n/],
    ['help statsu', /^Error: There is no command "statsu"\.\nDid you mean "help status"\?\n$/],
  ] as const) {
    expect(await ask(line), line).toMatch(part);
  }
});

test('commands without a reply, or with an endless one, are not sent', async () => {
  const { session } = await openTestSession();
  for (const [line, hint] of [
    ['EVENTS FOLLOW', 'Use: conclave events --follow'],
    ['exec -- events follow', 'Use: conclave events --follow'],
    ['TRACE FOLLOW', 'Use: conclave trace COMMAND'],
    ['client reply off', 'does not wait for replies'],
    ['exec -- CLIENT REPLY SKIP', 'does not wait for replies'],
  ]) {
    expect(await session.run(line!), line).toMatchObject({
      exitCode: 2,
      output: expect.stringContaining(hint!),
    });
  }
  expect(await session.run('CLIENT REPLY ON')).toMatchObject({ output: 'OK\n' });
});

test('Tab offers existing keys, nodes and clusters, and never fails', async () => {
  const { session, cluster, ask } = await openTestSession();
  await ask('MSET user:1 a user:2 b other c');
  const offered = async (line: string): Promise<readonly string[]> =>
    (await session.complete(line, line.length)).candidates;
  expect(await offered('get us')).toEqual(['user:1', 'user:2']);
  expect(await offered('kill n')).toEqual(['n1', 'n2', 'n3']);
  expect(await offered('.cluster d')).toEqual(['default']);
  await ask('kill n1,n2');
  expect(await offered('get us')).toEqual([]);
  for (const { id } of cluster.nodes) await cluster.node(id).stop();
  expect(await offered('get us')).toEqual([]);
});

test('the prompt shows the leader after a refresh', async () => {
  const { session, ask } = await openTestSession();
  expect(session.prompt()).toMatchObject({ cluster: 'default', exists: false, leader: null });
  const refreshing = session.refresh();
  expect(session.prompt().isPending).toBe(true);
  await refreshing;
  expect(session.prompt().isPending).toBeUndefined();
  expect(session.prompt()).toMatchObject({
    exists: true,
    engine: 'raft',
    leader: 'n1',
    term: 1,
    quorum: true,
  });
  await ask('kill leader');
  await session.refresh();
  expect(session.prompt()).toMatchObject({ leader: 'n2', term: 2 });
  await ask('.cluster other');
  await session.refresh();
  expect(session.prompt()).toMatchObject({ cluster: 'other', exists: false });
  expect(await ask('get a')).toContain('There is no cluster "other"');
  expect(await ask('GET a')).toContain('There is no cluster "other"');
});

test('the prompt updates when the leader changes', async () => {
  const { session, ask } = await openTestSession();
  await session.refresh();
  const change = new Promise<void>((resolve) => session.watchPrompt(resolve));
  await ask('kill leader');
  await change;
  expect(session.prompt()).toMatchObject({ leader: 'n2', term: 2 });
});
