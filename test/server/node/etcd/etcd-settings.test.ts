import { writeFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { NodeConfiguration } from '../../../../src/contracts/configuration/configuration.js';
import { etcdSettings } from '../../../../src/server/node/etcd/etcd-settings.js';
import { temporaryFolder } from '../../../temporary-folder.js';

it('names the files of a certificate that cannot be used', async () => {
  const [certificateFile, keyFile] = ['certificate', 'key'].map((name) => join(temporaryFolder(), name));
  for (const file of [certificateFile, keyFile]) writeFileSync(file!, 'not a certificate');
  const access = { endpoints: ['https://127.0.0.1:2379'], prefix: '', user: null, passwordFile: null };
  const configuration = {
    nodeId: 'n1',
    dataFolder: temporaryFolder(),
    founders: ['n1'],
    members: [{ id: 'n1' }],
    limits: { requestTimeoutMs: 1000 },
    etcd: { ...access, caFile: null, certificateFile, keyFile },
  } as unknown as NodeConfiguration;
  await expect(etcdSettings(configuration)).rejects.toMatchObject({
    code: 'BAD_CONFIGURATION',
    message: expect.stringContaining(`Cannot use ${certificateFile}, ${keyFile} to connect to etcd`),
  });
});

it('reads the password from a file that Windows saved', async () => {
  const dataFolder = temporaryFolder();
  const passwordFile = join(dataFolder, 'password');
  writeFileSync(passwordFile, '\ufeff\r\nsésame\r\n', { encoding: 'utf16le', mode: 0o600 });
  const etcd = { prefix: 'p/', passwordFile, caFile: null, certificateFile: null, keyFile: null };
  const configuration = {
    dataFolder,
    members: [{ id: 'n1' }],
    limits: {},
    etcd,
  } as unknown as NodeConfiguration;
  expect((await etcdSettings(configuration)).access.password).toBe('sésame');
});

it('lets a gateway compact only an etcd that conclave has started', async () => {
  const etcd = { prefix: 'p/', passwordFile: null, caFile: null, certificateFile: null, keyFile: null };
  const common = { dataFolder: temporaryFolder(), members: [{ id: 'n1' }], limits: {}, etcd };
  const quotaWith = async (etcdProgram: string | null) =>
    (await etcdSettings({ ...common, etcdProgram } as unknown as NodeConfiguration)).quotaBytes;
  expect(await quotaWith('etcd')).toBeGreaterThan(0);
  expect(await quotaWith(null)).toBeUndefined();
});

const UNUSED_PID = 2 ** 31 - 1;

it.each([
  ['runs on this machine', {}, null, false],
  ['had the port of this one', { port: 6379 }, null, true],
  ['has no process on this machine', { pid: UNUSED_PID }, null, true],
  ['is on another machine', { host: 'far away', port: 6379, pid: UNUSED_PID }, null, false],
  ['is in an etcd that conclave has started', { host: 'far away' }, 'etcd', true],
  ['is another node of a local cluster', { release: '0.14.0' }, 'etcd', false],
  ['was another node of a local cluster', { release: '0.14.0', pid: UNUSED_PID }, 'etcd', true],
])('decides whether a gateway has ended that %s', async (_, entry, etcdProgram, expected) => {
  const etcd = { prefix: 'p/', passwordFile: null, caFile: null, certificateFile: null, keyFile: null };
  const members = [
    { id: 'n1', clientPort: 6379 },
    { id: 'n2', clientPort: 6380 },
  ];
  const configuration = {
    dataFolder: temporaryFolder(),
    nodeId: 'n1',
    members,
    limits: {},
    etcd,
    etcdProgram,
  };
  const { hasEnded } = await etcdSettings(configuration as unknown as NodeConfiguration);
  const gateway = { host: hostname(), port: 6380, pid: process.pid, release: '0.12.0', ...entry };
  expect(hasEnded?.(gateway)).toBe(expected);
});
