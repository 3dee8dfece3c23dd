/** `import`, `export`, `reset`, `del --match` and `--data` on real clusters. */
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { Random } from '../../src/base/random/random.js';
import { requestText } from '../../src/base/resp/encode-request.js';
import { findProgram } from '../../src/base/system/programs.js';
import type { ClusterStatus } from '../../src/cluster/api/status.js';
import { startLocalCluster } from '../../src/cluster/library/start-cluster.js';
import { inOrder, randomKeys, viewKeys } from '../cluster/transfer/data/random-keys.js';
import { HOST, senderTo, startServer } from '../cluster/transfer/redis/redis-servers.js';
import { fillSample, type Send, viewSample } from '../cluster/transfer/sample-keys.js';
import { Site } from '../process/operations/site.js';
import { IS_CAMPAIGN, TEST_SEED } from '../seed.js';
import { attach, Etcd, numbered } from '../server/etcd/attached-etcd.js';
import { hasEtcd } from '../server/etcd/etcd-cluster.js';
import { temporaryFolder } from '../temporary-folder.js';
import { Conclave } from './conclave.js';

const hasRedis = findProgram('redis-server', process.env) !== null;

function fileWith(content: string | Buffer, name = 'keys.redis'): string {
  const file = join(temporaryFolder(), name);
  writeFileSync(file, content);
  return file;
}

/** An export makes expiry times relative, and sorts the fields of a hash. */
function viewRoughly(send: Send): Promise<unknown> {
  return viewSample(async (words) =>
    words[0] === 'PEXPIRETIME'
      ? Math.round(Number(await send(words)) / 3_600_000)
      : inOrder(words[0], (await send(words)) as string[]),
  );
}

for (const shape of [
  '--engine raft',
  '--engine paxos',
  '--engine etcd --nodes 1',
  '--shards 4 --replicas 1 --nodes 2',
]) {
  describe.skipIf(!hasRedis || (shape.includes('etcd') && !hasEtcd))(shape, () => {
    let conclave: Conclave;
    let port = 0;
    beforeAll(async () => {
      conclave = new Conclave({ timing: shape.includes('etcd') ? 'default' : 'steady' });
      const data = join(conclave.home.folder, 'initial.redis');
      writeFileSync(data, 'INCR loads\n');
      const status: ClusterStatus = await conclave.json(
        'up',
        '--endpoint',
        '--data',
        data,
        ...shape.split(' '),
      );
      port = status.endpoint?.port ?? 0;
    });
    afterAll(() => conclave.remove());

    test('random keys are equal after export, reset and import, and in Redis; a client stays connected', async () => {
      const send = senderTo(port, { retryStrategy: null });
      const keys = randomKeys(new Random(TEST_SEED, shape), 100);
      await fillSample(send);
      await Promise.all(keys.flatMap(({ select, writes }) => [select, ...writes]).map(send));
      const view = async (of: Send): Promise<unknown> => [await viewKeys(of, keys), await viewRoughly(of)];
      const before = await view(send);
      const file = fileWith('');
      expect(await conclave.json('export', file)).toMatchObject({
        warnings: [expect.stringMatching(/idle.*: stream/)],
      });

      await conclave.output('reset', '--yes');
      expect((await conclave.start(['export', '-']).outcome).stdout).toBe('SET loads 1\n');
      await conclave.output('import', file, '--yes');
      expect(await view(send)).toEqual(before);

      const redisPort = await startServer();
      const replies = execFileSync('redis-cli', ['-h', HOST, '-p', String(redisPort)], {
        input: readFileSync(file),
      });
      expect(String(replies)).not.toMatch(/ERR|Invalid/);
      expect(await view(senderTo(redisPort))).toEqual(before);
    });

    test('del --match counts, asks, and deletes only what matches', async () => {
      const lines = Array.from({ length: 1100 }, (_, number) => `SET session:${number} x\n`);
      await conclave.output('import', fileWith(`${lines.join('')}SET sessions x`));
      expect(await conclave.failure('del', '--match', 'session:*')).toMatchObject({
        code: 'CONFIRMATION_NEEDED',
        message: expect.stringContaining('1,100 keys'),
      });
      expect(await conclave.failure('del', '--yes', '--match', 'session:1', 'session:2')).toMatchObject({
        exit: 2,
      });
      expect(await conclave.json('del', '--match', 'session:*', '--yes')).toEqual({ deleted: 1100 });
      expect(await conclave.output('scan', 'session')).toBe('sessions\n');
    });

    test('a refused command stops the import, which says exactly what it has loaded', async () => {
      const file = fileWith(`SET text a\nLPUSH text b\n${'INCR counted\n'.repeat(5000)}`);
      const { code, exit, message } = await conclave.failure('import', file);
      const counted = Number(await conclave.output('get', 'counted'));
      expect([code, exit, counted < 5000]).toEqual(['WRONGTYPE', 1, true]);
      expect(message).toMatch(/^Line 2 of .* \(LPUSH text\)/);
      expect(message).toContain(`everything up to line ${counted + 2}, except line 2.`);
    });

    test('reset deletes nothing if the engine would refuse a line, and --skip-invalid loads the others', async () => {
      const many = Array.from({ length: 130 }, (_, number) => ` many:${number} v`).join('');
      const refused = shape.includes('etcd') ? 'SWAPDB 0 1' : `MSET${many}`;
      const file = fileWith(`SET first 1\n${shape.includes('raft') ? 'PUBLISH a b' : refused}\nPING`);
      await conclave.output('put', 'kept', '1');
      const { hint, message } = await conclave.failure('reset', '--yes', '--data', file);
      expect(`${message} ${hint}`).toMatch(/^Line 2 .* Nothing was changed.* --skip-invalid/s);
      expect(await conclave.output('get', 'kept')).toBe('1');
      const { stderr, stdout } = await conclave.run(['reset', '--yes', '--data', file, '--skip-invalid']);
      expect(stderr).toMatch(/^Warning: Skipping 1 invalid line .*\nLine 2: /);
      expect(stdout).toMatch(/Loaded 1 command .* ignored 1 without effect, and skipped 1 as invalid/);
      expect(await conclave.output('scan')).toBe('first\n');
    });

    // The commands that rebuild a stream are the same for every engine.
    if (IS_CAMPAIGN || shape.includes('raft'))
      test('a stream whose last id is below a deleted one returns from an export and from a backup', async () => {
        const send = senderTo(port);
        await conclave.output('import', fileWith('XADD s 5-0 a b\nXADD s 6-0 a b\nXDEL s 6-0\nXSETID s 5-0'));
        const before = await send(['XINFO', 'STREAM', 's']);
        for (const command of ['export', 'backup']) {
          const file = fileWith('');
          await conclave.output(command, file);
          await conclave.output('reset', '--yes', '--data', file);
          expect(await send(['XINFO', 'STREAM', 's'])).toEqual(before);
        }
      });

    test('a failure of a transaction is named, and its commands never run outside of it', async () => {
      const { message } = await conclave.failure(
        'import',
        fileWith('MULTI\nSET queued a\nINCR queued\nEXEC'),
      );
      const exists = await senderTo(port)(['EXISTS', 'queued']);
      expect([message.slice(0, 6), exists]).toEqual(shape.includes('paxos') ? ['Line 1', 0] : ['Line 3', 1]);
    });
  });
}

describe('on one node', () => {
  const conclave = new Conclave();
  beforeAll(async () => void (await conclave.output('up', '--nodes', '1')));
  afterAll(() => conclave.remove());

  test('an export is sorted, has relative times to live and only the chosen keys, and names locks', async () => {
    await conclave.output(
      'import',
      fileWith(
        'SELECT 10\nSET e:a 1\nSELECT 2\nSET e:z 1 EX 9000\nSELECT 0\nSADD e:s b a\nHSET e:h z "1 2" a 2\nSET f 1',
      ),
    );
    await conclave.output('exec', 'LOCK', 'ACQUIRE', 'e:lock', 'me', '60000');
    const file = fileWith('', 'keys.gz');
    for (const choice of ['--prefix=e:', '--match=?:*']) {
      expect((await conclave.run(['export', file, choice])).stderr).toMatch(/Locks .*: e:lock/);
      expect(String(gunzipSync(readFileSync(file)))).toMatch(
        /^DEL e:h\nHSET e:h a 2\nHSET e:h z "1 2"\nDEL e:s\nSADD e:s a\nSADD e:s b\nSELECT 2\nSET e:z 1 PX [89]\d{6}\nSELECT 10\nSET e:a 1\n$/,
      );
    }
  });

  test('RESP and backups load from gzipped standard input', async () => {
    const resp = Array.from({ length: 30_000 }, (_, number) =>
      requestText(['SET', 'piped', String(number)]),
    ).join('');
    expect((await conclave.run(['import', '-'], { input: gzipSync(resp) })).stdout).toBe(
      'Loaded 30,000 commands from standard input.\n',
    );
    const backup = fileWith('');
    await conclave.output('backup', backup);
    await conclave.output('put', 'piped', 'changed');
    await conclave.run(['import', '-', '--yes'], { input: gzipSync(readFileSync(backup)) });
    expect(await conclave.output('get', 'piped')).toBe('29999');
  });

  test('a late syntax error, a missing confirmation and "reset" in the REPL change nothing', async () => {
    await conclave.output('put', 'kept', '1');
    const file = fileWith(`${'INCR kept\n'.repeat(20_000)}SET a "`);
    expect(await conclave.failure('import', file)).toMatchObject({ code: 'BAD_DATA', exit: 2 });
    expect(await conclave.failure('reset', '--yes', '--data', file)).toMatchObject({ code: 'BAD_DATA' });
    expect(await conclave.failure('reset')).toMatchObject({ code: 'CONFIRMATION_NEEDED' });
    expect(await conclave.output('repl', '-e', 'reset', '-e', 'get kept')).toBe('RESET\n1\n');
  });

  test('a script that fails in an import is not called rejected, also within a transaction', async () => {
    const script = `EVAL "redis.call('INCR', KEYS[1]) error('no')" 1 half\n`;
    for (const content of [script, `MULTI\n${script}EXEC\n`]) {
      const { hint, message } = await conclave.failure('import', fileWith(content));
      expect(message).toContain('The script failed');
      expect(hint).toContain('wrote before the error is kept');
    }
    expect(await conclave.output('exec', '--', 'GETDEL', 'half')).toContain('2');
  });

  test('restore onto a cluster advises the reset that loads the backup', async () => {
    const file = fileWith('', 'monday.backup');
    await conclave.output('put', 'day', 'monday');
    await conclave.output('backup', file);
    await conclave.output('put', 'day', 'tuesday');
    const { code, hint } = await conclave.failure('restore', file);
    expect([code, hint?.includes('--wipe')]).toEqual(['CLUSTER_EXISTS', false]);
    await conclave.output(
      ...String(hint)
        .replace(/.*: conclave /s, '')
        .split(' '),
      '--yes',
    );
    expect(await conclave.output('get', 'day')).toBe('monday');
  });

  test('data that Paxos cannot hold is refused before a cluster is created', async () => {
    const backup = fileWith('');
    await conclave.output('import', fileWith(`RPUSH big ${'x'.repeat(1_100_000)}`));
    await conclave.output('backup', backup);
    await conclave.output('del', 'big');
    for (const words of [
      ['up', '--data', fileWith('MSET a 1 b 2')],
      ['up', '--data', backup],
      ['restore', backup],
    ]) {
      const { code, message } = await conclave.failure(...words, '-c', 'small', '--engine', 'paxos');
      expect([code, message.includes('removed again')]).toEqual(['NOT_SUPPORTED', false]);
    }
  });

  test('in a project, reset loads the files that its settings name now', async () => {
    const cwd = dirname(fileWith('SET from project'));
    writeFileSync(join(cwd, 'conclave.config.json'), '{ "nodes": 1, "endpoint": false }');
    await conclave.run(['up'], { cwd });
    writeFileSync(join(cwd, 'conclave.config.json'), '{ "nodes": 1, "data": ["keys.redis"] }');
    await conclave.run(['reset', '--yes'], { cwd });
    expect((await conclave.run(['get', 'from'], { cwd })).stdout).toBe('project');
  });

  test('a cluster whose data is refused is not created', async () => {
    const file = fileWith('SET a b\nINCR a');
    const { message } = await conclave.failure('up', '-c', 'other', '--nodes', '1', '--data', file);
    expect(message).toMatch(/^Line 2 .*removed again/s);
    expect(await conclave.output('ls')).not.toContain('other');
  });

  test('two starts at once load the data once, and both wait for it', async () => {
    const file = fileWith('INCR n\n'.repeat(20_000));
    const start = async (): Promise<string> => {
      await conclave.start(['up', '-c', 'twice', '--nodes', '1', '--data', file]).outcome;
      return conclave.output('get', 'n', '-c', 'twice');
    };
    expect(await Promise.all([start(), start()])).toEqual(['20000', '20000']);
  });

  test.skipIf(!hasRedis)(
    'run loads its files in order, each from database 0, and so does every explored run',
    async () => {
      const data = ['SET a 1\nSELECT 3', 'APPEND a 2'].flatMap((text) => ['--data', fileWith(text)]);
      const seen = fileWith('');
      const script = `redis-cli -u $REDIS_URL get a >> ${seen}; redis-cli -u $REDIS_URL incr a; true`;
      await conclave.run(['run', '--explore', '--nodes', '1', ...data, '--', 'sh', '-c', script], {
        cwd: temporaryFolder(),
      });
      expect(readFileSync(seen, 'utf8')).toMatch(/^(12\n){2,}$/);
    },
  );
});

test('startCluster loads its data', async () => {
  await using cluster = await startLocalCluster({ nodes: 1, data: fileWith('SET a 1') });
  expect(await senderTo(Number(cluster.environment.REDIS_PORT))(['GET', 'a'])).toBe('1');
});

test('after SIGKILL during a load, an import or a reset, the next command explains or repairs the state', async () => {
  const site = new Site();
  const file = fileWith('INCR n\n'.repeat(20_000));
  const killDuring = async (line: string, kind: string, whole: number): Promise<void> => {
    expect(await site.killAt(15, line)).toBe(true);
    const output = await site.run('get n');
    expect(Number.parseInt(output, 10)).toBeLessThan(whole);
    expect(output).toMatch(new RegExp(`Warning: The ${kind} .* keys may be missing`));
  };
  await killDuring(`up --nodes 1 --data ${file}`, 'load', 20_000);
  expect((await site.json<ClusterStatus>('status')).endpoint).toBeUndefined();
  expect(await site.error(`import ${file}`)).toMatchObject({ code: 'UNFINISHED_OPERATION' });
  expect(await site.json('up')).toMatchObject({ endpoint: { standalone: true } });
  expect(await site.run(`up --data ${file}`)).toContain('--data is ignored');
  expect(await site.run('get n')).toBe('20000');

  await killDuring(`import ${file}`, 'import', 40_000);
  expect(await site.advice()).toEqual([`conclave import ${file} -c default`]);

  await killDuring('reset --yes', 'reset', 20_000);
  expect(await site.advice()).toEqual([`conclave reset --data ${file} -c default`]);
  expect(await site.error('wait --for healthy --timeout 100ms')).toMatchObject({ code: 'TIMEOUT' });
  expect(await site.error(`export ${file}`)).toMatchObject({ code: 'UNFINISHED_OPERATION' });
  expect(await site.killAt(Number.POSITIVE_INFINITY, 'reset --yes')).toBe(false);
  expect(await site.run('get n')).toBe('20000');
});

test.skipIf(!hasEtcd)(
  'reset deletes nothing if a line has more keys than an attached etcd allows',
  async () => {
    const { ask, conclave } = await attach(await Etcd.start('--max-txn-ops=200'));
    const fileOf = (count: number) => fileWith(`MSET ${numbered(count).join(' v ')} v`);
    await conclave.output('import', fileOf(200));
    const { message } = await conclave.failure('reset', '--yes', '--data', fileOf(201));
    expect([message, await ask('DBSIZE')]).toEqual([expect.stringContaining('etcd allows only 200'), 200]);
  },
);
