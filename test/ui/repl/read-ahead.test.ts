/** A script's consecutive reads are sent together, and nothing but its speed shows that. */
import { execFileSync } from 'node:child_process';
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { ErrorReply } from '../../../src/base/resp/reply.js';
import { Interruption } from '../../../src/base/system/interruption.js';
import { batchLines } from '../../../src/ui/repl/batch.js';
import type { SessionOptions } from '../../../src/ui/repl/session/session-options.js';
import { ClusterInProcess } from '../../cluster/api/in-process/cluster.js';
import { ClustersInProcess } from '../../cluster/api/in-process/clusters.js';
import type { LocalEngine } from '../../server/redis/local-engine.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { openTestSession, type TestSession } from './open-test-session.js';
import { type BatchOutcome, fileOf, run, type ScriptOptions } from './run-script.js';

interface Script extends TestSession {
  /** That of the node which the session tries first. */
  readonly engine: LocalEngine;
  readonly runLines: (lines: readonly string[], options?: ScriptOptions) => Promise<BatchOutcome>;
  /** The writes that have reached any node. */
  readonly writes: () => readonly string[];
}

async function openScript(options: Partial<SessionOptions> = {}): Promise<Script> {
  const session = await openTestSession({ isScript: true, isShown: false, ...options });
  const { engine } = session.cluster.node('n1');
  await session.ask('MSET a 1 b 2 bytes "\\xff\\n"');
  await session.ask('HSET hash field value');
  engine.asked.length = 0;
  engine.openMax = 0;
  return {
    ...session,
    engine,
    runLines: (lines, given) => run(session, batchLines(lines, null), given),
    writes: () =>
      session.cluster.nodes.flatMap((node) => node.engine.asked.filter((each) => /^write/.test(each))),
  };
}

test.each(['GET a', 'get a', 'HGETALL hash'])(
  'the lines "%s" share round trips and writes to the output',
  async (line) => {
    const { ask, engine, runLines } = await openScript();
    const onText = vi.fn();
    const { output } = await runLines(Array(40).fill(`${line}\n# A comment.`), { onText });
    expect(engine.asked).toHaveLength(40);
    expect(engine.openMax).toBeGreaterThan(1);
    expect(onText.mock.calls.length).toBeLessThan(20);
    expect(output).toBe((await ask(line)).repeat(40));
  },
);

const MIXED = [
  ...['GET a', 'get b', 'get bytes', 'GET bytes', 'GET none', 'get none', 'get a', 'get hash', 'GET hash'],
  ...[
    'get a --json',
    'get a --db 1',
    'get ""',
    'get -x',
    '2 get a',
    'GET a',
    'GET',
    'get "a',
    'GET b',
    'PING',
  ],
  ...['SET a 3', 'GET a', 'get a', 'put a 4', 'get a', 'GET a', 'incr a', 'get a', 'del a', 'get a', 'GET a'],
  ...['SELECT 1', 'GET b', 'get b', 'SELECT 0', 'GET b', 'get b', '.mode raw', 'GET bytes', 'get bytes'],
  ...['WATCH b', 'GET b', 'get b', 'MULTI', 'GET b', 'get b', 'EXEC', 'GET b', 'get b'],
  ...['XREAD BLOCK 1 STREAMS none 0', 'GET b', 'BLPOP none 0.001', 'GET b', '.at n2', 'GET b', 'get b'],
];

test.each(['text', 'json'])('in the mode %s, a script prints what its lines print alone', async (mode) => {
  const lines = [`.mode ${mode}`, ...MIXED];
  const [alone, script] = [await openScript(), await openScript()];
  const file = fileOf(lines.join('\n'));
  let [expected, printed] = ['', ''];
  const note = (chunk: string | Uint8Array): void => {
    expected += Buffer.from(chunk).toString();
  };
  for (const [at, line] of lines.entries()) {
    const { ok } = await alone.session.run(line, { sink: { write: note, writeMessage: note } });
    if (!ok && alone.session.settings.mode !== 'json') note(`The error is in line ${at + 1} of ${file}.\n`);
  }
  const onText = (text: string): void => {
    printed += text;
  };
  await run(script, batchLines([], file), { keepsGoing: true, onText });
  expect(printed).toBe(expected);
  expect(script.writes()).toEqual(alone.writes());
});

test.each(['GET hash', 'get none', 'GET', 'get "a', 'INCR bytes'])(
  'nothing is written or printed after the error of %s',
  async (wrong) => {
    const { runLines, writes } = await openScript();
    const outcome = await runLines(['GET a', 'get b', wrong, 'GET a', 'SET late 1', 'put late 2']);
    expect(outcome).toEqual({ exitCode: 1, output: '1\n2\n', messages: expect.stringMatching(/^Error: /) });
    expect(writes().join()).not.toContain('late');
  },
);

test('the reads before a line that is not text are printed', async () => {
  const onText = vi.fn();
  const lines = batchLines([], fileOf(Buffer.from('get a\nget b\nget \xff\nget a\n', 'latin1')));
  await expect(run(await openScript(), lines, { onText })).rejects.toThrow('Line 3');
  expect(onText.mock.calls.join('')).toBe('1\n2\n');
});

test('no write follows reads that time out', async () => {
  const { cluster, runLines, writes } = await openScript();
  for (const node of cluster.nodes) node.pause();
  const outcome = await runLines(['.timeout 30ms', 'GET a', 'GET b', 'SET late 1']);
  expect(outcome).toMatchObject({ exitCode: 1, messages: expect.stringContaining('did not answer') });
  expect(writes()).toEqual([]);
});

test('no write follows one whose outcome is unknown', async () => {
  const { engine, runLines, writes } = await openScript();
  engine.refusal = new ErrorReply('UNKNOWNOUTCOME the leader was lost');
  expect(await runLines(['.at n1', 'SET a 2', 'SET late 1'])).toMatchObject({ exitCode: 1 });
  expect(writes()).toEqual(['write SET a 2']);
});

test('no line runs once the output has turned out to be closed', async () => {
  const { runLines, writes } = await openScript();
  const closed = new AbortController();
  const flushed = async (): Promise<void> => closed.abort(Interruption.unread);
  const lines = ['GET a', 'GET b', 'SET late 1'];
  expect(await runLines(lines, { flushed, signal: closed.signal })).toMatchObject({ exitCode: 0 });
  expect(writes()).toEqual([]);
});

test('an error counts even if its own message finds the output closed', async () => {
  const { runLines } = await openScript();
  const closed = new AbortController();
  const flushed = async (): Promise<void> => closed.abort(Interruption.unread);
  const options = { flushed, keepsGoing: true, signal: closed.signal };
  expect(await runLines(['get none', 'get a'], options)).toMatchObject({ exitCode: 1 });
});

test('a program gets each answer without sending more, also after half a line', async () => {
  const script = await openScript();
  const pipe = join(temporaryFolder(), 'pipe');
  execFileSync('mkfifo', [pipe]);
  let printed = '';
  const onText = (text: string): void => {
    printed += text;
  };
  const ended = run(script, batchLines([], pipe), { onText });
  const writer = await open(pipe, 'w');
  for (const [sent, answers] of [
    ['get a\n', '1\n'],
    ['get b\nget a\n# A comment.\nget ', '1\n2\n1\n'],
    ['b\n', '1\n2\n1\n2\n'],
  ] as const) {
    await writer.write(sent);
    await expect.poll(() => printed, { interval: 1, timeout: 10_000 }).toBe(answers);
  }
  await writer.close();
  expect(await ended).toMatchObject({ exitCode: 0 });
});

test('Ctrl-C ends the wait for reads, and nothing is sent again', async () => {
  const { cluster, engine, runLines } = await openScript();
  cluster.node('n1').pause();
  const interrupt = new AbortController();
  const ended = runLines(['GET a', 'GET b', 'SET late 1'], { signal: interrupt.signal });
  await expect.poll(() => engine.open, { interval: 1, timeout: 10_000 }).toBe(2);
  interrupt.abort();
  const messages = 'Error: Interrupted; the pending command was not carried out.\n';
  expect(await ended).toEqual({ exitCode: 130, output: '', messages });
  expect(cluster.nodes.flatMap((node) => node.engine.asked)).toEqual(['read GET a', 'read GET b']);
});

test('if the node is lost among the reads, another one answers the rest', async () => {
  const { ask, cluster, engine, runLines } = await openScript();
  await ask('SELECT 3');
  await ask('MSET a 7 b 8');
  cluster.node('n1').pause();
  const ended = runLines(['GET a', 'get b', 'GET b', 'get a']);
  await expect.poll(() => engine.open, { interval: 1, timeout: 10_000 }).toBe(4);
  engine.release(1);
  await cluster.node('n1').stop();
  expect(await ended).toEqual({ exitCode: 0, output: '7\n8\n8\n7\n', messages: '' });
});

test('the reads of a transaction move with it to another node', async () => {
  const { cluster, runLines } = await openScript();
  await runLines(['MULTI', 'GET a', 'GET b']);
  await cluster.node('n1').stop();
  expect(await runLines(['GET a', 'EXEC'])).toMatchObject({ output: 'QUEUED\n1) 1\n2) 2\n3) 1\n' });
});

test('get warns on each line while keys may be missing', async () => {
  const { cluster, runLines } = await openScript();
  cluster.operations = [{ kind: 'rewind', undoRevision: 1, command: 'conclave rewind 5m' }];
  expect((await runLines(['get a', 'get b'])).messages.match(/Warning/g)).toHaveLength(2);
});

test('get does not follow READONLY, and with .timer each read is timed', async () => {
  const { engine, runLines } = await openScript();
  await runLines(['READONLY', 'get a', 'get b']);
  expect(engine.asked).toEqual(['read GET a', 'read GET b']);
  expect((await runLines(['.timer on', 'GET a', 'GET b'])).messages.match(/ms\)/g)).toHaveLength(2);
});

test('the cluster is opened anew after a line that may choose another, and for lines that arrive later', async () => {
  const [one, other] = [await ClusterInProcess.start(), await ClusterInProcess.start('other')];
  const clusters = ClustersInProcess.with(one, other);
  const { runLines } = await openScript({ clusters });
  const opened = vi.spyOn(clusters, 'open');
  using _ = vi.spyOn(performance, 'now').mockReturnValue(performance.now());
  await runLines(['SET a 2', 'put a 3', 'GET a', 'get a']);
  await runLines(['incr a']);
  expect(opened).toHaveBeenCalledTimes(2);
  const { output } = await runLines(['GET a', '.cluster other', 'GET a', 'GET b', 'get a -c default']);
  expect(output).toMatch(/^4\n(?:.*\n)?\(nil\)\n\(nil\)\n4\n$/);
});
