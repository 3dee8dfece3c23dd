/** Every tool reports an endpoint that does not answer, and names the cluster that has a port. */

import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, openSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { ClusterStatus } from '../../../src/cluster/api/status.js';
import { startLocalCluster } from '../../../src/cluster/library/start-cluster.js';
import { LocalClusters } from '../../../src/cluster/local/local-clusters.js';
import { requireClusterRecord } from '../../../src/cluster/local/registry/cluster-record.js';
import { endpointFile } from '../../../src/cluster/local/registry/endpoint-file.js';
import { saveOperation } from '../../../src/cluster/local/registry/operations.js';
import { emptyState } from '../../../src/ui/dashboard/model/cluster-state.js';
import { observe } from '../../../src/ui/dashboard/model/observe.js';
import { statusLine } from '../../../src/ui/dashboard/plain/status-line.js';
import { bannerLines } from '../../../src/ui/dashboard/view/panels/banner-lines.js';
import { headerLines } from '../../../src/ui/dashboard/view/panels/header-lines.js';
import { themeFor } from '../../../src/ui/dashboard/view/theme.js';
import { eventually } from '../../eventually.js';
import { EndpointCluster } from './endpoint-cluster.js';

/** Returns a function that renders the header, the banner and the plain line of a live dashboard. */
async function openDashboard({ home }: EndpointCluster): Promise<() => string> {
  const backend = new LocalClusters(home).open('default');
  let state = emptyState({ cluster: 'default', engine: backend.engine, nodes: [{ id: 'n1', port: null }] });
  const watch = await backend.observer.observe((observation) => {
    state = observe(state, observation);
  });
  onTestFinished(() => watch.close());
  const theme = themeFor({});
  return () =>
    [...headerLines(state, theme, 80, { showsApplication: true }), ...bannerLines(state, [], theme, 80)]
      .flat()
      .map(({ text }) => text)
      .join('') + statusLine(state);
}

test.for([
  ['SIGKILL', 'raft', 'converged', 'crashed', 'has crashed', 'started'],
  ['SIGSTOP', 'paxos', 'healthy', 'paused', 'is paused', 'resumed'],
] as const)(
  'after %s under %s, all tools report the endpoint until up repairs it',
  async ([signal, engine, condition, state, trouble, repair]) => {
    const cluster = new EndpointCluster();
    const { pid, port } = await cluster.up('--standalone', '--nodes', '1', '--engine', engine);
    const dashboard = await openDashboard(cluster);
    process.kill(pid ?? Number.NaN, signal);
    const sentence = `the endpoint on port ${port} ${trouble}`;
    expect(await cluster.failure('wait', '--for', condition, '--timeout', '500ms')).toMatchObject({
      exit: 1,
      message: expect.stringContaining(`the endpoint on port ${port}`),
    });
    await eventually(() => expect(dashboard()).toContain(sentence));
    expect(dashboard()).toContain(`127.0.0.1:${port}`);
    expect(await cluster.output('status')).toContain(`${sentence}. Run: conclave up`);
    expect(await cluster.output('ls')).toMatch(new RegExp(`endpoint: ${state} .* ${port}`));
    expect((await cluster.run(['doctor'])).stdout).toContain(sentence);
    expect((await cluster.run(['env'])).stderr).toContain(sentence);

    expect(await cluster.output('up')).toContain(`The endpoint of cluster "default" was ${repair}.`);
    expect(await cluster.json('wait', '--for', condition)).toMatchObject({ endpoint: { reachable: true } });
    expect(await cluster.output('up')).toContain('is already running');
    await eventually(() => expect(dashboard()).toContain(`endpoint ${port} running`));
  },
);

test('another server on the port is not taken for the endpoint, and gets no request', async () => {
  const cluster = new EndpointCluster();
  const { host, pid, port } = await cluster.up('--standalone', '--nodes', '1');
  process.kill(pid ?? Number.NaN, 'SIGKILL');
  let connections = 0;
  const other = createServer((socket) => socket.end(`-ERR ${++connections}\r\n`));
  onTestFinished(() => void other.close());
  await eventually(() => once(other.listen(port, host), 'listening'));
  expect(await cluster.failure('wait', '--for', 'healthy', '--timeout', '300ms')).toMatchObject({ exit: 1 });
  await cluster.output('wait', '--for', 'leader');
  expect(connections).toBe(0);
  expect((await cluster.failure('up')).message).toContain('another program');

  other.close();
  const record = requireClusterRecord(cluster.home, 'default');
  saveOperation(cluster.home, record, { kind: 'upgrade', command: 'conclave upgrade' });
  await cluster.output('upgrade');
  await cluster.output('wait', '--for', 'healthy');
});

test('an endpoint that runs but hangs is reported and replaced', async () => {
  const cluster = new EndpointCluster();
  await cluster.up('--standalone', '--nodes', '1');
  // The endpoint reads its file several times a second, so a silent pipe in its place blocks it.
  const file = endpointFile(cluster.home, 'default');
  const settings = readFileSync(file);
  execFileSync('mkfifo', [`${file}.next`]);
  renameSync(`${file}.next`, file);
  await eventually(() => {
    const pipe = openSync(file, constants.O_WRONLY | constants.O_NONBLOCK);
    onTestFinished(() => closeSync(pipe));
  });
  writeFileSync(`${file}.next`, settings);
  renameSync(`${file}.next`, file);
  expect(await cluster.output('status', '--timeout', '300ms')).toContain('standalone   no answer');
  expect(await cluster.output('up')).toContain('was restarted');
  await cluster.output('wait', '--for', 'healthy');
});

test('the endpoint answers a health check without any node', async () => {
  const cluster = new EndpointCluster();
  await cluster.up('--standalone', '--nodes', '1', '--election-timeout', '1000');
  await cluster.output('node', 'pause', 'n1');
  expect(await cluster.json('ls')).toMatchObject({ clusters: [{ endpoint: { reachable: true } }] });
});

test('the library waits for the endpoint, and starts it again', async () => {
  await using cluster = await startLocalCluster({ nodes: 1, standalone: true });
  const backend = LocalClusters.of(cluster.environment).open(cluster.environment.CONCLAVE_CLUSTER ?? '');
  process.kill((await backend.describe()).endpoint?.pid ?? Number.NaN, 'SIGKILL');
  const [status] = await Promise.all([
    cluster.waitFor('healthy').then(() => backend.describe()),
    cluster.start('all'),
  ]);
  expect(status.endpoint?.reachable).toBe(true);
});

test('errors name the cluster that has the port of an endpoint or of a node', async () => {
  const cluster = new EndpointCluster();
  const { endpoint, nodes }: Required<ClusterStatus> = await cluster.json('up', '--endpoint', '--nodes', '1');
  const nodePort = nodes[0]?.port;
  const expectShop = async (...words: string[]): Promise<void> => {
    const { stderr, stdout } = await cluster.run(words);
    expect(stdout + stderr).toMatch(/your cluster "shop".*conclave down -c shop/s);
    expect(stdout + stderr).not.toMatch(/another (program|process)/);
  };
  await cluster.output('down');
  for (const flag of ['--base-port', '--port'])
    expect((await cluster.failure('up', '-c', 'shop', flag, `${nodePort}`)).message).toContain('"default"');
  await cluster.up('-c', 'shop', '--nodes', '1', '--port', `${endpoint.port}`);
  await expectShop('up');
  await expectShop('doctor');
  await expectShop('up', '-c', 'third', '--port', `${endpoint.port}`);

  // Only copied or edited files give a cluster the port of another one's node.
  await cluster.output('down');
  await cluster.output('down', '-c', 'shop');
  writeFileSync(endpointFile(cluster.home, 'shop'), JSON.stringify({ version: 1, port: nodePort }));
  await cluster.up('-c', 'shop');
  await expectShop('up');
  await expectShop('node', 'start', 'n1');
  await expectShop('doctor');
});
