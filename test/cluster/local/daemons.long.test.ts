/** A daemon keeps its cluster while the system does not say whether it needs it. */
import { randomUUID } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { noAnswer } from '../../../src/base/process/table/system-programs.js';
import { systemTable } from '../../../src/base/process/table/system-table.js';
import { DAEMON_CONNECT_MS } from '../../../src/cluster/api/clusters.js';
import { awaitDaemons, familyOf, findDaemons } from '../../../src/cluster/local/lifetime/daemons.js';
import { realHome } from '../../../src/cluster/local/real-machine/real-machine.js';
import { startShell } from '../../base/process/tables.js';
import { temporaryFolder } from '../../temporary-folder.js';
import { clusterRecord } from './cluster-record.js';

const record = clusterRecord([{ id: 'n1', host: '127.0.0.1', clientPort: 1 }], {
  dev: { users: [], stopsAfterLast: true },
});

afterEach(() => void vi.restoreAllMocks());

test('a daemon counts as a client while lsof gives no answer', async () => {
  const { pid } = await startShell('echo; read line');
  const find = () => findDaemons(realHome(temporaryFolder()), record, familyOf(randomUUID(), [pid]));
  expect(await find()).toEqual({ running: [pid], clients: [] });
  vi.spyOn(systemTable(), 'connectionsOf').mockRejectedValue(noAnswer('lsof'));
  expect(await find()).toEqual({ running: [pid], clients: [pid] });
});

test('the time in which ps gives no answer does not count as idle', async () => {
  const home = realHome(temporaryFolder());
  mkdirSync(dirname(home.recordFile(record.name)), { recursive: true });
  writeFileSync(home.recordFile(record.name), JSON.stringify(record));
  const family = familyOf(randomUUID(), []);
  const find = vi.spyOn(family, 'find').mockImplementationOnce(() => {
    vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 2 * DAEMON_CONNECT_MS);
    return Promise.reject(noAnswer('ps'));
  });
  await awaitDaemons(home, record.name, family);
  expect(find).toHaveBeenCalledTimes(2);
});
