/** `conclave watch` on real clusters, while nodes fail. */

import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { connectToNode } from '../connect-to-node.js';
import { eventually } from '../eventually.js';
import { IS_CAMPAIGN } from '../seed.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { Conclave } from './conclave.js';

interface Line {
  readonly revision: number;
  readonly type: string;
  readonly key: string;
  readonly value?: string;
}

const parse = (text: string): Line[] =>
  text.split('\n').flatMap((line) => (line === '' ? [] : JSON.parse(line)));

describe.each(hasEtcd ? ['raft', 'etcd'] : ['raft'])('on %s', (engine) => {
  const conclave = new Conclave();
  beforeAll(() => conclave.output('up', '--engine', engine, '--election-timeout', '1000'));
  afterAll(() => conclave.remove());

  function watch(
    ...words: string[]
  ): ReturnType<Conclave['start']> & { seen: { out: string; node: string } } {
    const started = conclave.start(['watch', ...words]);
    const seen = { out: '', node: '' };
    started.child.stdout?.on('data', (chunk) => (seen.out += chunk));
    started.child.stderr?.on(
      'data',
      (chunk) => (seen.node = /Watching on (\w+)/.exec(chunk)?.[1] ?? seen.node),
    );
    onTestFinished(() => void started.child.kill('SIGKILL'));
    return { ...started, seen };
  }

  test('gives the initial keys, and past changes although no one was watching', async () => {
    await conclave.output('exec', 'MSET', 'p/b', '\x1b[2J', 'p/a', '1', 'q', '2');
    await conclave.output('exec', 'HSET', 'p/c', 'field', 'value');
    const initial = parse(
      await conclave.output('watch', '--prefix', 'p/', '--initial', '--count', '3', '--json'),
    );
    const revision = initial[0]?.revision ?? 0;
    expect(initial).toEqual([
      { revision, type: 'put', key: 'p/a', value: '1', initial: true },
      { revision, type: 'put', key: 'p/b', value: '\x1b[2J', initial: true },
      { revision, type: 'put', key: 'p/c', initial: true },
    ]);
    await conclave.output('del', 'p/b');
    expect(await conclave.output('watch', 'p/b', '--from', '1', '--count', '2')).toMatch(
      /^\d+\tput\tp\/b\t"\\x1b\[2J"\n\d+\tdelete\tp\/b\n$/,
    );
    expect(await conclave.failure('watch', 'q', '--from', '999999')).toMatchObject({
      exit: 1,
      code: 'COMPACTED',
    });
  });

  // The client resumes from a revision in the same way under both engines.
  if (IS_CAMPAIGN || engine === 'raft')
    test('leaves a node that hangs or is killed, with every change once, and ends cleanly on Ctrl-C', async () => {
      const { child, outcome, seen } = watch('n');
      await eventually(() => expect(seen.node).not.toBe(''));
      let count = 0;
      for (const [fault, repair] of [
        ['pause', 'resume'],
        ['kill', 'start'],
      ] as const) {
        const { node } = seen;
        await conclave.output('node', fault, node);
        await eventually(() => conclave.output('exec', 'EXISTS', 'n'));
        for (const end = count + 3; count < end; count += 1) await conclave.output('incr', 'n');
        await eventually(() => expect(seen.out).toContain(`\tn\t${count}\n`));
        await eventually(() => expect(seen.node).not.toBe(node));
        await conclave.output('node', repair, node);
        await conclave.output('wait', '--for', 'healthy');
      }
      child.kill('SIGINT');
      const { code, stdout } = await outcome;
      expect([code, stdout.match(/\d+$/gm)]).toEqual([130, ['1', '2', '3', '4', '5', '6']]);
    });

  test('gives each of the writes of one key that arrive together', async () => {
    const { nodes }: ClusterStatus = await conclave.json('status');
    const { host, id, port } = nodes[0]!;
    const node = await connectToNode({ id, host, clientPort: port }, { password: null, timeoutMs: 20_000 });
    onTestFinished(() => node.close());
    const texts = [
      'INCR t/a',
      'INCR t/a',
      'DEL t/a',
      'SADD t/a x',
      'DEL t/a',
      'INCR t/b',
      'INCR t/b',
      'INCR t/b',
    ];
    await Promise.all(texts.map((text) => node.call(text.split(' '), 20_000)));
    const lines = parse(
      await conclave.output('watch', '--prefix', 't/', '--from', '1', '--count', '8', '--json'),
    );
    const of = (name: string): unknown =>
      lines.flatMap(({ key, type, value }) => (key === name ? (value ?? type) : []));
    expect([of('t/a'), of('t/b')]).toEqual([
      ['1', '2', 'delete', 'put', 'delete'],
      ['1', '2', '3'],
    ]);
  });

  if (engine !== 'raft') return;

  test('runs a command for each change with the text as data, and stops when it fails', async () => {
    await conclave.output('exec', 'MSET', 'c/$(echo 1)', '`echo 2`', 'c/z', 'fail');
    const script = 'v=$(cat); echo "$CONCLAVE_WATCH_TYPE $CONCLAVE_WATCH_KEY $v"; [ "$v" != fail ] || exit 7';
    const { code, stdout } = await watch('--prefix', 'c/', '--initial', '--', 'sh', '-c', script).outcome;
    expect([code, stdout]).toEqual([7, 'put c/$(echo 1) `echo 2`\nput c/z fail\n']);
  });

  test('ends without an error when its output is closed', async () => {
    const { child, outcome } = watch('q', '--initial', '--json');
    child.stdout?.destroy();
    expect(await outcome).toMatchObject({ code: 0, stderr: '' });
  });

  test.each([[], ['a', 'b'], ['a', '--prefix', 'b'], ['a', '--'], ['a', '--initial', '--from', '1']])(
    'refuses the arguments %j %j %j',
    async (...words) => expect((await conclave.failure('watch', ...words)).exit).toBe(2),
  );
});
