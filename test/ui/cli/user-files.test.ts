/** Commands read histories, rings and settings as people and other programs write them. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterEach, beforeEach, expect, onTestFinished, test } from 'vitest';
import { LocalClusters } from '../../../src/cluster/local/local-clusters.js';
import { Ring } from '../../../src/protocols/ring/index.js';
import { readGivenPassword } from '../../../src/ui/cli/given-password.js';
import { HistoryClock } from '../../../src/verify/check/history-clock.js';
import { collectingContext, commandsInProcess } from './commands-in-process.js';

const commands = await commandsInProcess();
let folder = '';

beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'conclave-files-')));
});

afterEach(() => {
  rmSync(folder, { recursive: true });
});

function save(name: string, content: string | Buffer): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

async function run(name: string, ...argv: string[]): Promise<{ code: number; text: string }> {
  const { context, outcome } = collectingContext(LocalClusters.of({ CONCLAVE_HOME: folder }));
  await commands.run(name, argv, context);
  const { code, stdout, stderr } = outcome();
  return { code, text: `${stdout}${stderr}` };
}

const refusal = (cause: string): unknown => ({ code: 2, text: expect.stringContaining(cause) });

test.each(['180000000000000000', '1800000000.00000000'])(
  'a lost increment is found at times from %s0',
  async (start) => {
    const history = (second: number): string =>
      save(
        'history',
        [
          `{"type":"invoke","client":"a","id":"a","time":${start}0,"command":["INCR","n"]}`,
          `{"trace":{"time":1},"type":"ok","id":"a","time":${start}5,"response":1}`,
          `{"type":"invoke","client":"b","id":"b","time":${start}${second},"command":["EXISTS","n"]}`,
          `{"type":"OK","id":"b","time":${start}9,"response":0,"times":2}`,
        ].join('\r'),
      );
    expect(await run('check', history(6))).toEqual({
      code: 1,
      text: expect.stringContaining(`at time ${start}9.`),
    });
    expect(JSON.parse((await run('check', history(6), '--json')).text).violation.prefixEndExact).toBe(
      `${start}9`,
    );
    expect((await run('check', history(5))).code).toBe(0);
    expect(await run('check', history(4))).toEqual(refusal('Time goes backwards'));
  },
);

test('times of any size keep their order', async () => {
  await fc.assert(
    fc.property(
      fc.bigInt(-(2n ** 64n), 2n ** 64n),
      fc.array(fc.constantFrom(0n, 1n, 300n, 5000n)),
      (start, steps) => {
        const clock = new HistoryClock();
        let exact = start;
        const read = (): number => clock.advance(Number(exact), `{"time":${exact}}`);
        for (const step of steps) {
          const before = read();
          exact += step;
          const time = read();
          expect(Math.sign(time - before)).toBe(Math.sign(Number(step)));
          expect(clock.exactTimes.get(time) ?? String(time)).toBe(String(exact));
        }
      },
    ),
    { seed: 1 },
  );
});

test.each([
  ['nested more than 100', `"response":${'['.repeat(10_000)}${']'.repeat(10_000)}`],
  ['"respnse" looks like a misspelling of "response"', '"respnse":null'],
  ['Invalid response', '"response":"\\udc80"'],
  ['Invalid "base64"', `"response":{"base64":"${'A'.repeat(8e6)}!!!!"}`],
])('a history gets no verdict: %s', async (cause, field) => {
  const text = `{"type":"invoke","client":1,"id":1,"time":0,"command":["GET","k"]}\n{"type":"ok","id":1,"time":1,${field}}\n`;
  expect(await run('check', save('history', text))).toEqual(refusal(cause));
});

test.each([
  ['nodes.0: "Weight" looks like', { nodes: [{ name: 'a', Weight: 2 }] }],
  ['of "virtualNodes"', { nodes: ['a'], virtual_nodes: 2 }],
  ['nodes.0.weight: expected number', { nodes: [{ name: 'a', weight: 'two' }] }],
])('a ring is refused: %s', async (cause, ring) => {
  expect(await run('ring diff', '--nodes', 'a', '--to', save('ring', JSON.stringify(ring)))).toEqual(
    refusal(cause),
  );
  expect(() => Ring.fromJSON(ring)).toThrow('Invalid description');
});

test('the choices of flags ignore case', async () => {
  expect(JSON.parse((await run('ring show', '-n', '2', '--hash', 'Ketama ', '--json')).text).hash).toBe(
    'ketama',
  );
});

test.each([
  '{"nodes":7,"timeout":"1m","tempo":"brisk"}',
  '{"nodes":7,"timeout":"1m","cluster":null}',
  '{"Nodes":7,"timout":"1m"}',
  '{"nodes":7,\n// "nodes":9,\n"timeout":"1m",}',
  '{"nodes":7,"timeout":"1m","base-port":2000',
])('doctor --fix keeps the valid settings of %j, and the original', async (text) => {
  const file = save('settings.json', text);
  const earlier = save('settings.json.damaged-1', 'earlier');
  expect((await run('config list')).code).not.toBe(0);
  expect(await run('doctor', '--fix')).toEqual({
    code: 0,
    text: expect.stringContaining(`${file}.damaged-2`),
  });
  expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual({ version: 1, nodes: 7, timeout: '1m' });
  expect([earlier, `${file}.damaged-2`].map((name) => readFileSync(name, 'utf8'))).toEqual(['earlier', text]);
});

test('settings that Windows saved can be read and changed', async () => {
  save('settings.json', Buffer.from('\ufeff{"tempo":"Slow","notes":"mine"}\r\n', 'utf16le'));
  expect((await run('config set', 'nodes', '7')).code).toBe(0);
  expect(await run('config get', 'tempo')).toEqual({ code: 0, text: 'slow\n' });
});

test('SIGTERM ends a script that waits for its next line', async () => {
  const child = spawn(process.execPath, ['bin/run.js', 'repl'], {
    env: { ...process.env, CONCLAVE_HOME: folder },
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  child.stdin.write('.mode\n');
  await once(child.stdout, 'data');
  child.kill('SIGTERM');
  expect(await once(child, 'exit')).toEqual([143, null]);
});

test('space around a password stays, with a warning', async () => {
  const { context, outcome } = collectingContext(LocalClusters.of({ CONCLAVE_HOME: folder }));
  expect(await readGivenPassword(save('secret', 'sesame \n'), context)).toBe('sesame ');
  expect(outcome().stderr).toContain('has space around the password');
});

test('"-" is not taken for the name of an output file', async () => {
  expect(await run('sim shrink', '1', '--output', '-')).toEqual(refusal('standard output'));
});

test('a long list of arguments keeps its order, and the flags within it', async () => {
  const keys = Array.from({ length: 12_000 }, (_, at) => (at < 9000 ? `k${at}` : `--k${at}`));
  const words = keys.toSpliced(9000, 0, '--').toSpliced(5000, 0, '--nodes', 'a', '--json');
  const { text } = await run('ring lookup', ...words);
  expect(
    text
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line).key),
  ).toEqual(keys);
});
