/** What the nodes of a real cluster keep of their past, and where it begins. */
import { existsSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { nodeDataFolder, requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { recordFromNodes } from '../../src/cluster/local/registry/restore-record.js';
import { Conclave } from './conclave.js';

const conclave = new Conclave({ timing: 'default' });
const { home } = conclave;
afterAll(() => conclave.remove());

const recordOf = (name = 'default') => requireClusterRecord(home, name);

/** The kinds of the files in the past of each node. */
function kept(name = 'default'): string[] {
  const record = recordOf(name);
  return record.members.map(({ id }) => {
    const folder = join(nodeDataFolder(home, record, id), 'past');
    const names = existsSync(folder) ? readdirSync(folder).sort() : [];
    return [...new Set(names.map((file) => file.split('.')[1]))].join(' ');
  });
}

function filesWith(text: string): string[] {
  return readdirSync(home.folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((file) => readFileSync(file).includes(text));
}

async function writeAndSnapshot(...words: string[]): Promise<void> {
  await conclave.output('exec', ...words);
  // A follower answers a read once it has applied the write.
  for (const { id } of recordOf().members) await conclave.output('get', 'kept', '--at', id);
  await conclave.output('snapshot');
}

test('the past outlasts restarts, and goes with a second snapshot, a full disk or the setting', async () => {
  const whole = 'snapshot wal';
  await conclave.output('up');
  await writeAndSnapshot('MSET', 'kept', 'safe', 'secret', 'open-sesame');
  await writeAndSnapshot('DEL', 'secret');
  for (const command of ['down', 'up']) await conclave.output(command);
  expect(kept()).toEqual([whole, whole, whole]);
  expect(filesWith('open-sesame')).toHaveLength(3);
  await conclave.output('snapshot');
  await expect.poll(() => filesWith('open-sesame')).toEqual([]);

  await writeAndSnapshot('SET', 'kept', 'newer');
  await conclave.output('fault', 'full-disk', 'n2');
  await expect.poll(() => kept()).toEqual([whole, '', whole]);
  await expect.poll(() => conclave.output('logs', 'n2')).toContain('deleted the key history');
  await conclave.output('fault', 'heal');

  await conclave.output('down');
  await conclave.output('up', '--no-keep-past');
  await writeAndSnapshot('SET', 'kept', 'newest');
  await conclave.output('down');
  expect(kept()).toEqual(['', '', '']);
});

test('the past begins where a restore or a recovery has ended', async () => {
  const file = join(home.folder, 'keys.backup');
  const commitIndex = async (name: string): Promise<number> =>
    ((await conclave.json('status', '-c', name)) as { commitIndex: number }).commitIndex;
  await conclave.output('up');
  await conclave.output('put', 'kept', 'safe');
  await conclave.output('backup', file);
  await conclave.output('down');
  await conclave.output('restore', file, '-c', 'copy', '--nodes', '1', '--ephemeral');
  const restored = { revision: await commitIndex('copy'), after: 'restore' };
  expect(recordOf('copy').pastBeginning).toEqual(restored);
  expect(recordFromNodes(home, 'copy')?.pastBeginning).toEqual(restored);
  await expectOwnRevisions('copy', 2);
  await conclave.output('snapshot', '-c', 'copy');
  await conclave.output('node', 'stop', 'all', '-c', 'copy');
  expect(kept('copy')).toEqual(['']);

  expect(recordOf().pastBeginning).toBeUndefined();
  for (const id of ['n2', 'n3']) rmSync(nodeDataFolder(home, recordOf(), id), { recursive: true });
  await conclave.output('recover', '--yes');
  await conclave.output('get', 'kept');
  // Only the first entry of the new leader follows.
  const recovered = { revision: (await commitIndex('default')) - 1, after: 'recover' };
  expect(recordOf().pastBeginning).toEqual(recovered);
  expect(recordFromNodes(home, 'default')?.pastBeginning).toEqual(recovered);
  expect(recordFromNodes(home, 'default')?.revisionOffset).toBe(recordOf().revisionOffset);
  // An earlier release would show the revisions without their offset.
  expect([recordOf().version, recordOf('copy').version]).toEqual([10, 10]);
  await expectOwnRevisions('default', recovered.revision + 1);
});

/** `former` is a position in the log of the cluster, which may have named another write before. */
async function expectOwnRevisions(name: string, former: number): Promise<void> {
  const run = (line: string): Promise<string> => conclave.output(...line.split(' '), '-c', name);
  const refusal = async (line: string): Promise<string> =>
    (await conclave.failure(...line.split(' '), '-c', name)).code;
  await run('put kept newer');
  expect(await refusal(`watch kept --from ${former} --limit 1`)).toBe('COMPACTED');
  expect(await refusal(`rewind ${former + 1} --yes`)).toBe('OUT_OF_REACH');
  const revision = JSON.parse(await run('revisions kept --json')).revisions.at(-1).revision;
  expect(await run(`watch kept --from ${revision} --limit 1`)).toBe(`${revision}\tput\tkept\tnewer\n`);
  const { undo } = JSON.parse(await run(`rewind ${revision - 1} --yes --json`));
  expect(await run(`get kept --as-of ${undo.split(' ')[2]}`)).toBe('newer');
  expect(await run('get kept')).toBe('safe');
}
