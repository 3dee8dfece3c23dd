/** The warning of how scripts spell fractions, on the data that releases have stored. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { warnOfEarlierData } from '../../../../src/cluster/local/launch/migrations/earlier-data.js';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';
import { readableRecords } from '../../../../src/cluster/local/registry/cluster-record.js';
import type { Home } from '../../../../src/cluster/local/registry/home.js';
import { takeNotices } from '../../../../src/cluster/local/registry/notices.js';
import { filesIn, unpack } from '../../../compatibility/stored-folder.js';
import { temporaryFolder } from '../../../temporary-folder.js';

function stored(name: string): Home {
  const home = realHome(temporaryFolder());
  unpack(name, home.folder);
  return home;
}

function noticesOfStart(home: Home, changes = {}): readonly string[] {
  for (const record of readableRecords(home)) warnOfEarlierData(home, { ...record, ...changes });
  return takeNotices(home);
}

const WARNING = [expect.stringMatching(/has Lua scripts.*19\.99 .*%\.17g.*CHANGELOG\.md/s)];

test.each(['7c832f9b-raft', '7c832f9b-paxos', '7c832f9b-etcd', '7c832f9b-shards', '925ddaf8-raft'])(
  '%s gets it',
  (name) => {
    expect(noticesOfStart(stored(name))).toEqual(WARNING);
  },
);

test.each(['.wal', '.snapshot'])('it is found without the files %s', (suffix) => {
  const home = stored('7c832f9b-raft');
  for (const file of filesIn(home.folder)) if (file.endsWith(suffix)) rmSync(join(home.folder, file));
  expect(noticesOfStart(home)).toEqual(WARNING);
});

test.each(['7c832f9b-project', '7a08f8db-etcd', 'c14345d1-raft', 'c14345d1-paxos', 'c14345d1-etcd'])(
  '%s has no scripts or already has the new spelling, and gets none',
  (name) => {
    expect(noticesOfStart(stored(name))).toEqual([]);
  },
);

test('a script is found where one read ends and the next begins, and a mere path is none', () => {
  const home = stored('7c832f9b-project');
  const log = join(home.folder, filesIn(home.folder).find((file) => file.endsWith('.wal')) ?? '');
  writeFileSync(log, 'scripts/1.js');
  expect(noticesOfStart(home)).toEqual([]);
  writeFileSync(log, `${'\0'.repeat(2 ** 20 - 4)}#KEEPSCRIPT`);
  expect(noticesOfStart(home)).toEqual(WARNING);
});

test('an attached cluster has its data elsewhere, so it may have scripts', () => {
  expect(noticesOfStart(stored('7a08f8db-etcd'), { attached: {} })).toEqual([
    expect.stringContaining('may have Lua scripts'),
  ]);
});
