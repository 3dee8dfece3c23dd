/** What becomes of the variables of `conclave env` when the user goes to another folder. The clusters are in memory. */
import { afterEach, expect, test, vi } from 'vitest';
import { programEnvironmentOf } from '../../../../src/cluster/api/environment.js';
import { clusterNamedBy } from '../../../../src/cluster/settings/left-variables.js';
import { plainDeskAfter } from '../../../cluster/local/memory/desk.js';
import { Checkout } from './checkout.js';

const JOBS = { JOBS_REDIS_URL: `\${REDIS_URL}/1` };

afterEach(() => void vi.unstubAllEnvs());

function exportAll(variables: Readonly<Record<string, string | undefined>>): void {
  for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
}

/** Two projects and the cluster "default", all running. */
async function projects() {
  const desk = await plainDeskAfter('up --nodes 1');
  const shop = new Checkout({ nodes: 1, env: JOBS }, desk.home);
  const blog = new Checkout({ nodes: 1 }, desk.home);
  const type = (place: Checkout | null, line: string) =>
    desk.type(line, { clusters: (place ?? desk).clusters });
  const json = async (place: Checkout | null, line: string) =>
    JSON.parse((await type(place, `${line} --json`)).stdout);
  for (const place of [shop, blog]) await type(place, 'up');
  return {
    ...{ desk, shop, blog, type, json },
    evaluate: async (place: Checkout | null, line = 'env') => exportAll(await json(place, line)),
    /** The library and completion must agree with the commands. */
    chosenIn: async (place: Checkout | null): Promise<string> => {
      const { clusters } = place ?? desk;
      const named = clusterNamedBy(process.env, clusters) ?? clusters.settings.value('cluster');
      expect((await json(place, 'status')).cluster).toBe(named);
      return named;
    },
  };
}

test('the variables count in their project and outside projects, but in no other project', async () => {
  const { blog, chosenIn, evaluate, shop } = await projects();
  await evaluate(shop);
  expect([await chosenIn(shop), await chosenIn(null), await chosenIn(blog)]).toEqual([
    shop.cluster,
    shop.cluster,
    blog.cluster,
  ]);
});

test('a command in another project warns, and passes only the home folder and changed variables to its programs', async () => {
  const { blog, evaluate, shop, type } = await projects();
  await evaluate(shop);
  vi.stubEnv('REDIS_PASSWORD', 'typed');
  expect((await type(blog, 'status')).stderr).toContain(`lead to the cluster "${shop.cluster}"`);
  const names = ['JOBS_REDIS_URL', 'REDIS_URL', 'REDIS_PASSWORD', 'CONCLAVE_NODES', 'CONCLAVE_HOME'];
  expect(names.filter((name) => name in process.env)).toEqual(['REDIS_PASSWORD', 'CONCLAVE_HOME']);
});

test.each(['env', 'env -c default'])(
  'after "%s" outside projects, a project has its own cluster',
  async (line) => {
    const { blog, chosenIn, evaluate } = await projects();
    await evaluate(null, line);
    expect(await chosenIn(blog)).toBe(blog.cluster);
  },
);

test('the cluster of "env -c" counts in the project in which the user has named it', async () => {
  const { blog, chosenIn, evaluate, shop } = await projects();
  await evaluate(shop, 'env -c default');
  expect([await chosenIn(shop), await chosenIn(blog)]).toEqual(['default', blog.cluster]);
});

test('a CONCLAVE_CLUSTER that the user has set before or after env counts in every project', async () => {
  const { blog, chosenIn, evaluate, shop } = await projects();
  await evaluate(shop);
  vi.stubEnv('CONCLAVE_CLUSTER', 'default');
  expect(await chosenIn(blog)).toBe('default');
  await evaluate(shop);
  expect([await chosenIn(blog), process.env.REDIS_URL]).toEqual(['default', expect.any(String)]);
});

test('the cluster of a program that a test starts counts in every project, with all its variables', async () => {
  const { blog, chosenIn, desk, evaluate, shop } = await projects();
  await evaluate(shop);
  exportAll(programEnvironmentOf(desk.clusters.open('default'), desk.home.folder));
  expect([await chosenIn(blog), process.env.REDIS_HOST]).toEqual(['default', '127.0.0.1']);
});

test('-c counts in every project, also if it names the cluster of the variables', async () => {
  const { blog, evaluate, json, shop } = await projects();
  await evaluate(shop);
  expect((await json(blog, `status -c ${shop.cluster}`)).cluster).toBe(shop.cluster);
});

test.each([
  ['sh', 'unset JOBS_REDIS_URL\n'],
  ['fish', 'set -e JOBS_REDIS_URL\n'],
  ['powershell', '$env:JOBS_REDIS_URL = $null\n'],
  // It cannot remove the variable, so it keeps its origin.
  ['dotenv', ',JOBS_REDIS_URL:'],
])('in the second project, env for %s replaces the variables of the first', async (shell, removal) => {
  const { blog, evaluate, shop, type } = await projects();
  await evaluate(shop);
  const { stderr, stdout } = await type(blog, `env --shell ${shell}`);
  expect([stderr, stdout.includes(shop.cluster), stdout.includes(blog.cluster)]).toEqual(['', false, true]);
  expect(stdout).toContain(removal);
});

test('env removes only what has the name of a variable', async () => {
  const { blog, type } = await projects();
  exportAll({ 'A;date': '', B: '', CONCLAVE_ENV: ',other,A;date:0,B:0' });
  expect((await type(blog, 'env')).stdout.match(/^unset.*/gm)).toEqual(['unset B']);
});

test('without their origin, the variables are known by the nodes of their cluster', async () => {
  const { blog, chosenIn, evaluate, shop } = await projects();
  await evaluate(shop);
  vi.stubEnv('CONCLAVE_ENV', undefined);
  expect([await chosenIn(blog), process.env.JOBS_REDIS_URL]).toEqual([blog.cluster, undefined]);
  await evaluate(shop);
  exportAll({ CONCLAVE_ENV: undefined, CONCLAVE_CLUSTER: 'default' });
  expect(await chosenIn(blog)).toBe('default');
});
