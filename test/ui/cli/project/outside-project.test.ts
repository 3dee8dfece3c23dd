/** A project's file applies to its cluster in whichever folder a command starts it. The clusters are in memory. */
import { chownSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { saveClusterRecord } from '../../../../src/cluster/local/registry/registry.js';
import { plainDeskAfter } from '../../../cluster/local/memory/desk.js';
import { Checkout } from './checkout.js';

const EDITED = { 'password-file': 'password.txt' };

/** A project whose cluster was made without syncs and without a password, and whose file now asks for both. */
async function edited(before: object = {}, first = 'up') {
  const desk = await plainDeskAfter();
  const shop = new Checkout({ nodes: 1, sync: false, ...before }, desk.home);
  desk.home.machine.makeFolder(shop.folder);
  writeFileSync(join(shop.folder, 'password.txt'), 'made up', { mode: 0o600 });
  const inside = (line: string) => desk.type(line, { clusters: shop.clusters });
  await inside(first);
  await inside('down');
  shop.edit({ nodes: 1, ...EDITED });
  const record = () => desk.record(shop.cluster);
  const isApplied = () =>
    record().password === 'made up' && !desk.clusters.open(shop.cluster).syncsInBackground;
  return { desk, shop, inside, record, isApplied, option: `-c ${shop.cluster}` };
}

test('up applies the file outside the project', async () => {
  const { desk, isApplied, option } = await edited();
  expect(isApplied()).toBe(false);
  await desk.output(`up ${option}`);
  expect(isApplied()).toBe(true);
});

test("in another project, up and env take the file of the named cluster, and not the folder's", async () => {
  const { desk, option, shop } = await edited();
  shop.edit({ nodes: 1, ...EDITED, env: { JOBS_REDIS_URL: `\${REDIS_URL}/1`, NODE_OPTIONS: '-r ./x' } });
  const { clusters } = new Checkout({ tls: true }, desk.home);
  await desk.type(`up ${option}`, { clusters });
  const variables = JSON.parse((await desk.type(`env ${option} --json`, { clusters })).stdout);
  expect(variables.JOBS_REDIS_URL).toMatch(/^redis:\/\/default:made%20up@.*\/1$/);
  expect(variables).not.toHaveProperty('NODE_OPTIONS');
});

test('the file applies to a cluster that env has only promised', async () => {
  const { desk, isApplied, option } = await edited({}, 'env');
  await desk.output(`up ${option}`);
  expect(isApplied()).toBe(true);
});

test('a deleted cluster leaves no trace of its project', async () => {
  const { desk, option } = await edited();
  await desk.output(`down --wipe --yes ${option}`);
  expect(desk.home.machine.isThere(desk.home.reservationsFolder)).toBe(false);
});

test.each(['up', 'node start all', 'recover --yes'])('"%s" refuses a file with a mistake', async (line) => {
  const { desk, option, shop } = await edited();
  shop.edit('<<<<<<< HEAD');
  await desk.fails(`${line} ${option}`, 'BAD_PROJECT_FILE', 2);
  expect(desk.pids()).toEqual([]);
});

test.skipIf(process.getuid?.() !== 0)('up refuses the file of another user', async () => {
  const { desk, option, shop } = await edited();
  chownSync(shop.file, 12_345, 12_345);
  expect((await desk.fails(`up ${option}`, 'CLUSTER_NOT_NAMED', 2)).hint).toContain('conclave trust');
});

test('the cluster of a checkout that is gone starts as it is, with a warning', async () => {
  const { desk, option, shop } = await edited();
  rmSync(shop.folder, { recursive: true });
  expect(await desk.type(`up ${option}`)).toMatchObject({
    code: 0,
    stderr: expect.stringContaining(`${shop.file} is missing`),
  });
});

test.each(['start', 'restart'])(
  '"node %s" starts no stopped cluster that lacks edits of its file',
  async (action) => {
    const { desk, option, shop } = await edited();
    expect((await desk.fails(`node ${action} all ${option}`, 'CLUSTER_DIFFERS', 2)).hint).toContain(
      `up ${option}`,
    );
    await desk.output(`up ${option}`, `down ${option}`, `node ${action} all ${option}`);
    // A node that runs decides the settings of the others.
    shop.edit('<<<<<<< HEAD');
    await desk.output(`node ${action} all ${option}`);
  },
);

test('recover applies the file', async () => {
  const { desk, isApplied, option, record, shop } = await edited({ nodes: 2 });
  desk.files.remove(join(desk.home.clusterFolder(shop.cluster), 'n2'));
  await desk.output(`recover --yes ${option}`);
  expect([isApplied(), record().project?.keys]).toEqual([true, ['nodes', 'password-file']]);
});

/** As `dev` leaves it. */
function rest({ desk, record }: Awaited<ReturnType<typeof edited>>): void {
  saveClusterRecord(desk.home, { ...record(), isResting: true, dev: { users: [], stopsAfterLast: true } });
}

test('a command that wakes the cluster applies what the nodes read, and leaves the port to the next up', async () => {
  const project = await edited({ port: 6400 });
  const { desk, isApplied, option, shop } = project;
  const port = () => desk.clusters.open(shop.cluster).endpointPort;
  rest(project);
  await desk.type(`backup /no/such/folder ${option}`);
  expect([isApplied(), port()]).toEqual([true, 6400]);
  await desk.output(`up ${option}`);
  expect(port()).not.toBe(6400);
});

test('a command that wakes the cluster does not forget that the file has opened the endpoint', async () => {
  const project = await edited();
  const { desk, option, record } = project;
  saveClusterRecord(desk.home, { ...record(), isOpenedByProject: true });
  rest(project);
  await desk.type(`backup /no/such/folder ${option}`);
  expect([project.isApplied(), record().isOpenedByProject]).toEqual([true, true]);
});
