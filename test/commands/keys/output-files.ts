/** What commands ask and say before they replace a file or delete data. They run on the cluster of the main path. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { dirname } from 'node:path';
import { beforeAll, expect, onTestFinished, test } from 'vitest';
import { UserError } from '../../../src/base/errors/user-error.js';
import { LocalClusters } from '../../../src/cluster/local/local-clusters.js';
import { collectingContext, commandsInProcess } from '../../ui/cli/commands-in-process.js';
import { commandLines } from '../command-lines.js';
import type { Conclave } from '../conclave.js';
import { fileWith } from './files.js';

const NOTES = '# My notes\n';

interface Conversation {
  readonly code: number;
  readonly stdout: Buffer;
  readonly stderr: string;
  readonly questions: readonly string[];
}

/** Without an answer, the line is typed in a shell. */
async function typeAtPrompt(conclave: Conclave, line: string, answer?: 'yes' | 'no'): Promise<Conversation> {
  const { context, outcome } = collectingContext(LocalClusters.of({ CONCLAVE_HOME: conclave.home.folder }));
  const questions: string[] = [];
  const confirm = async (question: string): Promise<void> => {
    questions.push(question);
    if (answer === 'no') throw new UserError('NOT_CONFIRMED', 'Nothing was done.');
  };
  const confirmCommand = (): Promise<void> => confirm('Delete everything?');
  const words = line.split(' ');
  const name = words.splice(0, /^(sim|fault) /.test(line) ? 2 : 1).join(' ');
  await (await commandsInProcess()).run(name, words, {
    ...context,
    ...(answer ? { confirm, confirmCommand } : { ownsTerminal: true }),
  });
  return { ...outcome(), questions };
}

export function testOutputFiles(conclave: Conclave): void {
  const { output } = commandLines(conclave);
  const type = (line: string, answer?: 'yes' | 'no'): Promise<Conversation> =>
    typeAtPrompt(conclave, line, answer);
  beforeAll(() => output('put saved 1'));

  test.each([
    ['export', 'export FILE'],
    ['backup', 'backup FILE'],
    ['trace', 'trace --svg FILE get saved'],
    ['play', 'play election --html FILE'],
  ])(
    '%s asks before it replaces a file of another kind, but not with --yes or for its own kind',
    async (_, words) => {
      const file = fileWith(NOTES);
      const line = words.replace('FILE', file);
      const asked = [expect.stringContaining(`${file} (11 bytes) does not look like `)];
      expect(await type(line, 'no')).toMatchObject({ code: 1, questions: asked });
      expect(readFileSync(file, 'utf8')).toBe(NOTES);
      const replaced = { code: 0, questions: [], stderr: expect.stringContaining(`Replaced ${file} (`) };
      expect(await type(`${line} --yes`, 'no')).toMatchObject(replaced);
      expect(readFileSync(file, 'utf8')).not.toBe(NOTES);
      expect(await type(line, 'no')).toMatchObject(replaced);
    },
  );

  test.each(['export', 'backup'])(
    '%s knows its compressed file, and says nothing of a new one',
    async (name) => {
      const line = `${name} ${fileWith('')}.gz`;
      expect(await type(line, 'no')).toMatchObject({ code: 0, questions: [], stderr: '' });
      expect(await type(line, 'no')).toMatchObject({ code: 0, questions: [] });
    },
  );

  test('export asks before it empties a file, and leaves no draft after a no', async () => {
    const file = fileWith('SET a 1\n');
    const line = `export ${file} --prefix none`;
    const questions = [`There are no keys to write. Replace ${file} (8 bytes) anyway?`];
    expect(await type(line, 'no')).toMatchObject({ code: 1, questions });
    expect([readFileSync(file, 'utf8'), readdirSync(dirname(file))]).toEqual(['SET a 1\n', ['keys.redis']]);
    expect(await type(line, 'yes')).toMatchObject({ code: 0, questions });
    expect(readFileSync(file, 'utf8')).toBe('');
  });

  test('in a shell with a terminal, export keeps a file of another kind instead of asking', async () => {
    for (const stream of [process.stdin, process.stderr]) {
      const { isTTY } = stream;
      stream.isTTY = true;
      onTestFinished(() => void Object.assign(stream, { isTTY }));
    }
    const file = fileWith(NOTES);
    expect(await type(`export ${file} --prefix none`)).toMatchObject({
      code: 0,
      stderr: `Replaced ${file} (11 bytes), which did not look like an export.\nThe old file is kept as ${file}.replaced\n`,
    });
    expect([file, `${file}.replaced`].map((name) => readFileSync(name, 'utf8'))).toEqual(['', NOTES]);
  });

  test.each([
    ['export FILE', ''],
    ['backup FILE', ''],
    ['trace --svg FILE get saved', ''],
    ['play election --html FILE', expect.stringMatching(/^Saved [^\n]*\n$/)],
  ])('with --json, only the result of %s names the replaced file', async (words, stderr) => {
    const file = fileWith(NOTES);
    const line = words.replace('FILE', `${file} --json`);
    for (const keptAs of [`${file}.replaced`, null]) {
      const { size: bytes } = statSync(file);
      const outcome = await type(line, 'no');
      expect(outcome).toMatchObject({ code: 0, questions: [], stderr });
      expect(JSON.parse(String(outcome.stdout)).replaced).toEqual({ file, bytes, keptAs });
    }
    expect(readFileSync(`${file}.replaced`, 'utf8')).toBe(NOTES);
  });

  test('sim shrink asks before it starts to work', async () => {
    expect((await type(`sim shrink 1 --output ${fileWith(NOTES)}`, 'no')).questions).toEqual([
      expect.stringContaining('does not look like a simulation plan'),
    ]);
  });

  test('explore asks before it runs the tests', async () => {
    expect((await type(`explore --junit ${fileWith(NOTES)} -- true`, 'no')).questions).toEqual([
      expect.stringContaining('does not look like a JUnit report'),
    ]);
  });

  test('exec --yes skips the question of a prompt', async () => {
    expect(await type('exec FLUSHDB --db 9', 'no')).toMatchObject({
      code: 1,
      questions: ['Delete everything?'],
    });
    expect(await type('exec FLUSHDB --db 9 --yes', 'no')).toMatchObject({ code: 0, questions: [] });
  });

  test.each([
    ['import --yes', () => `import --yes ${fileWith('SET gone 1\nDEL gone\n')}`],
    ['fault evict --yes', () => 'fault evict --yes --key none'],
  ])('%s works without a question or a warning', async (_, line) => {
    expect(await type(line(), 'no')).toMatchObject({ code: 0, questions: [], stderr: '' });
  });

  test('backup asks before no keys replace some', async () => {
    const file = fileWith('');
    await output('backup', file);
    const before = readFileSync(file);
    await output('exec FLUSHALL');
    expect(await type(`backup ${file}`, 'no')).toMatchObject({
      code: 1,
      questions: [expect.stringContaining('There are no keys to write.')],
    });
    expect(readFileSync(file)).toEqual(before);
    await type(`backup ${file}`);
    expect(readFileSync(`${file}.replaced`)).toEqual(before);
  });

  test.each(['backup FILE', 'backup FILE.gz', 'export FILE.gz'])(
    '%s sees no slip if the old file has no keys either',
    async (words) => {
      await output('exec FLUSHALL');
      const line = words.replace('FILE', fileWith(''));
      await type(line);
      expect(await type(line, 'no')).toMatchObject({ code: 0, questions: [] });
    },
  );
}
