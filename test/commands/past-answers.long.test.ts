/** What people and programs get from the commands on the past. `past.long.test.ts` checks that the data is right. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { LocalClusters } from '../../src/cluster/local/local-clusters.js';
import { collectingContext, commandsInProcess } from '../ui/cli/commands-in-process.js';
import { Conclave } from './conclave.js';

const conclave = new Conclave();
beforeAll(() => conclave.output('up', '--nodes', '1'));
afterAll(() => conclave.remove());

const present = async (): Promise<string> =>
  String(((await conclave.json('status')) as { commitIndex: number }).commitIndex);

test('every answer names its revision and time, also a streamed one and an error', async () => {
  await conclave.output('put', 'named', 'old');
  const revision = await present();
  await conclave.output('del', 'named');
  const asOf = { revision: Number(revision), time: expect.stringMatching(/^\d{4}-.*Z$/) };
  expect(await conclave.json('get', 'named', '--as-of', revision)).toEqual({
    key: 'named',
    value: 'old',
    asOf,
  });
  for (const flags of [[], ['--all']])
    expect(await conclave.json('scan', 'named', '--as-of', revision, ...flags)).toEqual({
      items: [{ key: 'named' }],
      complete: true,
      asOf,
    });
  expect(
    await conclave.start(['export', '-', '--prefix', 'named', '--as-of', revision]).outcome,
  ).toMatchObject({
    stdout: 'SET named old\n',
    stderr: expect.stringMatching(new RegExp(`^As of revision ${revision} \\(.*\\d\\d:\\d\\d`)),
  });
  expect(await conclave.failure('get', 'named', '--as-of', '0')).toMatchObject({
    code: 'KEY_NOT_FOUND',
    message: 'There was no key named at revision 0 (before the first write).',
  });
});

test('get points to revisions only for a person', async () => {
  const { context, outcome } = collectingContext(LocalClusters.of({ CONCLAVE_HOME: conclave.home.folder }));
  await (await commandsInProcess()).run('get', ['no key'], { ...context, showsTables: true });
  expect(outcome().stderr).toContain("To see what happened to it: conclave revisions 'no key'");
  expect((await conclave.run(['get', 'no key'])).stderr).not.toContain('revisions');
});

test('a large difference is counted by prefix for a person, and no limit is silent', async () => {
  const revision = await present();
  const pairs = Array.from({ length: 1100 }, (_, at) => [
    at < 1000 ? `app:user:${at}` : `job:${at}:log`,
    'v',
  ]);
  await conclave.output('exec', 'MSET', ...pairs.flat());
  const { context, outcome } = collectingContext(LocalClusters.of({ CONCLAVE_HOME: conclave.home.folder }));
  await (await commandsInProcess()).run('diff', ['--since', revision], { ...context, showsTables: true });
  expect(outcome().stdout.toString()).toMatch(
    /^1,100 keys added.*\n\nDB +PREFIX.*\n0 +app:user:\* +1,000 +0 +0\n0 +job:\* +100 +0 +0\n\n.*--all/,
  );
  const some = await conclave.run(['diff', '--since', revision, '--limit', '1000', '--json']);
  expect(JSON.parse(some.stdout)).toMatchObject({ added: 1100, keys: { length: 1000 }, complete: false });
  expect(some.stderr).toContain('--all');
  expect(await conclave.json('diff', '--since', revision, '--all')).toMatchObject({
    keys: { length: 1100 },
    complete: true,
  });
  expect(await conclave.json('revisions', '--match', 'job:*', '--limit', '99')).toMatchObject({
    revisions: { length: 99 },
    complete: false,
  });
  expect(await conclave.json('revisions', '--match', 'job:*', '--limit', '100')).toMatchObject({
    complete: true,
  });
});

test('in the REPL, diff continues from the last diff', async () => {
  const lines = ['put step 1', 'diff --match step', 'put step 2', 'diff', 'diff'];
  const { code, stdout } = await conclave.run(['repl'], { input: `${lines.join('\n')}\n` });
  expect(code).toBe(0);
  expect(stdout).toMatch(
    /1 key added.*\n\+ step {2}1\n(.*\n)?0 keys added.*\n~ step {2}1 -> 2\nNo key differs/,
  );
  expect(await conclave.failure('diff')).toMatchObject({ exit: 2, message: 'The flag --since is missing.' });
});

test('rewind changes nothing without a confirmation', async () => {
  await conclave.output('put', 'kept', 'yes');
  const revision = await present();
  expect(await conclave.failure('rewind', '0', '--match', 'kept')).toMatchObject({
    code: 'CONFIRMATION_NEEDED',
    message: expect.stringContaining('That deletes 1 key.'),
  });
  expect(await present()).toBe(revision);
});

test.each([
  ['DEL cart', 'cart'],
  ['FLUSHDB', '--prefix='],
])('the command that undoes %s leaves a later write in another database alone', async (removal, choice) => {
  await conclave.output('put', 'cart', 'apple');
  await conclave.output('exec', ...removal.split(' '));
  await conclave.output('put', 'cart', removal, '--db', '1');
  const { stderr } = await conclave.run(['revisions', choice]);
  const [undo = ''] = /(?<= {2}conclave )rewind .*/.exec(stderr) ?? [];
  expect(await conclave.json(...undo.replaceAll("'", '').split(' '), '--yes')).toMatchObject({
    undo: expect.stringContaining('--db 0'),
  });
  expect(await conclave.output('get', 'cart')).toBe('apple');
  expect(await conclave.output('get', 'cart', '--db', '1')).toBe(removal);
  await conclave.output('del', 'cart', '--db', '1');
});

test('revisions prints the command that undoes a removal, and a rewind to the removal itself suggests it', async () => {
  const undoIn = ({ stderr }: { stderr: string }): string[] =>
    stderr.match(/(?<= {2})conclave rewind .*/g) ?? [];
  await conclave.output('exec', 'MSET', 'a*', '1', 'ab', '2', 'b', '3');
  const before = await present();
  await conclave.output('del', 'a*');
  const own = `conclave rewind ${before} --match='a\\*' --db 0 -c default`;
  expect(undoIn(await conclave.run(['revisions', 'a*']))).toEqual([own]);
  expect(await conclave.json('revisions', 'a*')).toMatchObject({ revisions: [{}, { undo: own }] });
  expect(undoIn(await conclave.run(['revisions', 'ab']))).toEqual([]);

  const intact = await present();
  await conclave.output('exec', 'FLUSHALL');
  const flush = await present();
  await conclave.output('put', 'later', '1');
  await conclave.output('del', 'later');
  const whole = `conclave rewind ${intact} -c default`;
  expect(undoIn(await conclave.run(['revisions']))).toEqual([whole]);
  expect(undoIn(await conclave.run(['revisions', '--limit', '1']))).toEqual([whole]);
  expect(undoIn(await conclave.run(['revisions', '--since', flush]))).toEqual([]);
  expect(undoIn(await conclave.run(['revisions', 'ab']))).toEqual([
    `conclave rewind ${intact} --match=ab --db 0 -c default`,
    whole,
  ]);
  expect(undoIn(await conclave.run(['rewind', flush, '--yes']))).toEqual([whole]);
  // This point is a removal too, but the rewind brings keys back.
  expect(undoIn(await conclave.run(['rewind', intact, '--yes']))).toEqual([]);
  expect(await conclave.output('get', 'ab')).toBe('2');
});
