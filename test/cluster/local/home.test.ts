import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { explainFileError, UserError } from '../../../src/base/errors/user-error.js';
import { checkClusterName } from '../../../src/cluster/api/clusters.js';
import { realHome, resolveHome } from '../../../src/cluster/local/real-machine/real-machine.js';
import {
  listClusterNames,
  readClusterRecord,
  requireClusterRecord,
} from '../../../src/cluster/local/registry/cluster-record.js';
import type { Home } from '../../../src/cluster/local/registry/home.js';
import { saveClusterRecord } from '../../../src/cluster/local/registry/registry.js';
import { readSettings } from '../../../src/cluster/local/settings/settings.js';
import {
  loadSettings,
  resetAllSettings,
  resetSetting,
  writeSetting,
} from '../../../src/cluster/local/settings/settings-file.js';

/** Writing the first setting loads a library that adds its own handlers. */
const handlersAtFirst = process.listenerCount('SIGINT');
let home: Home;

beforeEach(() => {
  home = realHome(realpathSync(mkdtempSync(join(tmpdir(), 'conclave-test-'))));
});

afterEach(() => rmSync(home.folder, { recursive: true, force: true }));

const member = { id: 'n1', host: '127.0.0.1', clientPort: 1, peerPort: 2, role: 'voter' } as const;
const record = {
  version: 2,
  name: 'default',
  clusterId: 'id',
  clusterSecret: '00',
  engine: 'raft',
  members: [member],
  heartbeatMs: 50,
  electionTimeoutMs: 300,
  ephemeral: false,
  portsFixed: false,
  formed: true,
  createdMs: 0,
} as const;

test('CONCLAVE_HOME beats the XDG data folder, and symbolic links are resolved', () => {
  expect(resolveHome({ CONCLAVE_HOME: '/somewhere/else' }).folder).toBe('/somewhere/else');
  expect(resolveHome({ XDG_DATA_HOME: '/data' }).folder).toBe('/data/conclave');
  expect(resolveHome({}).folder).toMatch(/\.local\/share\/conclave$/);
  const link = `${home.folder}-link`;
  symlinkSync(home.folder, link);
  expect(resolveHome({ CONCLAVE_HOME: link }).folder).toBe(home.folder);
  rmSync(link);
});

test('stores cluster records', () => {
  expect(listClusterNames(home)).toEqual([]);
  saveClusterRecord(home, record);
  expect(readClusterRecord(home, 'default')).toEqual(record);
  expect(listClusterNames(home)).toEqual(['default']);
});

test('the error for an unknown cluster lists the known ones', () => {
  saveClusterRecord(home, record);
  expect(() => requireClusterRecord(home, 'other')).toThrow(/Known: default/);
});

test.each(['', '..', 'a/b', '-x', '.x', 'x'.repeat(64)])('"%s" is not a valid cluster name', (name) => {
  expect(() => checkClusterName(name)).toThrow(expect.objectContaining({ code: 'BAD_CLUSTER_NAME' }));
});

test('rejects a cluster record of a newer version', () => {
  mkdirSync(home.clusterFolder('default'), { recursive: true });
  writeFileSync(home.recordFile('default'), JSON.stringify({ ...record, version: 99 }));
  expect(() => readClusterRecord(home, 'default')).toThrow(expect.objectContaining({ code: 'HOME_TOO_NEW' }));
});

test.each([
  ['{"vers', 'DAMAGED_FILE'],
  ['{"version":1}', 'DAMAGED_REGISTRY'],
  ['[]', 'DAMAGED_REGISTRY'],
])('rejects a damaged cluster record: %s', (content, code) => {
  mkdirSync(home.clusterFolder('default'), { recursive: true });
  writeFileSync(home.recordFile('default'), content);
  expect(() => readClusterRecord(home, 'default')).toThrow(expect.objectContaining({ code }));
});

test('explains that a home folder cannot be a file or inside one', () => {
  const file = join(home.folder, 'file');
  writeFileSync(file, '');
  for (const folder of [file, join(file, 'below')]) {
    expect(() => saveClusterRecord(realHome(folder), record)).toThrow(
      expect.objectContaining({ code: 'HOME_NOT_A_FOLDER' }),
    );
  }
});

test('explains errors of the file system, and returns others unchanged', () => {
  const codeOf = (code: string): unknown => {
    const explained = explainFileError(Object.assign(new Error(code), { code }), '/home');
    return explained instanceof UserError ? explained.code : explained;
  };
  expect(['EACCES', 'EPERM'].map(codeOf)).toEqual(Array(2).fill('HOME_NOT_WRITABLE'));
  expect(codeOf('EROFS')).toBe('DISK_READ_ONLY');
  expect(['ENOSPC', 'EDQUOT'].map(codeOf)).toEqual(Array(2).fill('DISK_FULL'));
  expect(codeOf('EIO')).toBeInstanceOf(Error);
});

test('settings are validated, stored and reset', async () => {
  expect(readSettings(home)).toEqual({});
  expect(await writeSetting(home, 'nodes', '5')).toBe(5);
  expect(await writeSetting(home, 'timeout', '3s')).toBe('3s');
  expect(readSettings(home)).toEqual({ nodes: 5, timeout: '3s' });
  await resetSetting(home, 'nodes');
  expect(readSettings(home)).toEqual({ timeout: '3s' });
  resetAllSettings(home);
  expect(readSettings(home)).toEqual({});
});

test.each([
  ['nodes', '0'],
  ['nodes', '10'],
  ['nodes', 'three'],
  ['timeout', 'soon'],
  ['tempo', 'fast'],
  ['cluster', '../x'],
  ['colour', 'red'],
])('rejects %s %s', async (name, value) => {
  await expect(writeSetting(home, name, value)).rejects.toThrow(expect.objectContaining({ kind: 'usage' }));
});

test.each(['utf8', 'utf16le'] as const)(
  'changes keep the other fields of a file in %s with a BOM',
  async (encoding) => {
    writeFileSync(home.settingsFile, '\ufeff{ "my.note": "é", "nodes": 5, "pager": "off" }', encoding);
    await writeSetting(home, 'timeout', '3s');
    await resetSetting(home, 'nodes');
    expect(JSON.parse(readFileSync(home.settingsFile, 'utf8'))).toEqual({
      version: 1,
      'my.note': 'é',
      pager: 'off',
      timeout: '3s',
    });
    expect(statSync(home.settingsFile).mode & 0o777).toBe(0o600);
  },
);

test.each(['{ "nodes": ', '[]', '{ "version": 9 }'])('a change leaves the file %s as it is', async (text) => {
  writeFileSync(home.settingsFile, text);
  await expect(writeSetting(home, 'nodes', '5')).rejects.toThrow(UserError);
  await expect(resetSetting(home, 'nodes')).rejects.toThrow(UserError);
  expect(readFileSync(home.settingsFile, 'utf8')).toBe(text);
});

test('loading the settings neither creates the home nor rewrites the file', async () => {
  expect(await loadSettings(realHome(join(home.folder, 'missing')))).toEqual({});
  expect(() => statSync(join(home.folder, 'missing'))).toThrow('ENOENT');
  const text = '\ufeff{ "nodes": "5", "my.note": "é" }';
  writeFileSync(home.settingsFile, text, 'utf16le');
  expect(await loadSettings(home)).toEqual({ nodes: 5 });
  expect(readFileSync(home.settingsFile, 'utf16le')).toBe(text);
});

test('writing a setting leaves no signal handlers behind', async () => {
  await writeSetting(home, 'nodes', '5');
  expect(process.listenerCount('SIGINT')).toBe(handlersAtFirst);
});

test('rejects settings of a newer version, and resets damaged ones', () => {
  writeFileSync(home.settingsFile, JSON.stringify({ version: 9 }));
  expect(() => readSettings(home)).toThrow(expect.objectContaining({ code: 'HOME_TOO_NEW' }));
  writeFileSync(home.settingsFile, '{');
  expect(() => readSettings(home)).toThrow(expect.objectContaining({ code: 'DAMAGED_FILE' }));
  resetAllSettings(home);
  expect(readSettings(home)).toEqual({});
});

test('ignores a relative XDG folder, as the specification requires', () => {
  const folder = resolveHome({ XDG_DATA_HOME: 'relative' }).folder;
  expect(folder).toBe(resolveHome({}).folder);
  expect(resolveHome({ XDG_DATA_HOME: '/data' }).folder).toBe('/data/conclave');
});

test.each(['', 'relative'])(
  'with HOME set to "%s", the home folder does not depend on the working directory',
  (value) => {
    vi.stubEnv('HOME', value);
    try {
      expect(resolveHome({}).folder).toBe(join(userInfo().homedir, '.local/share/conclave'));
    } finally {
      vi.unstubAllEnvs();
    }
  },
);
