import { realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { PROJECT_FILE } from '../../../../src/cluster/api/settings.js';
import { findUnsyncedProjects } from '../../../../src/ui/cli/project/unsynced-projects.js';
import { temporaryFolder } from '../../../temporary-folder.js';

function projectWith(cluster: string, text: string) {
  // A project is known by the real path of its folder.
  const folder = realpathSync(temporaryFolder());
  const file = join(folder, PROJECT_FILE);
  writeFileSync(file, text);
  return { cluster, name: cluster, file, folder };
}

test('doctor points at the line of each config file that turns syncs off', async () => {
  const here = projectWith('shop', '{\n  "nodes": 3,\n  // "sync": true,\n  "sync": false\n}\n');
  const others = [
    projectWith('blog', '\uFEFF{\r\n  "sync": false,\r\n}'),
    projectWith('safe', '{ "sync": true }'),
    projectWith('edited', '{}'),
    projectWith('broken', '{ "sync": false'),
    { name: 'gone', folder: join(here.folder, 'gone') },
  ];
  const clusters = {
    list: async () => [...others, here],
    settings: { project: here },
    find: (name: string) => ({ syncsInBackground: name === 'edited' }),
  };
  const advice = await findUnsyncedProjects(clusters as never);
  expect(
    advice.map(({ cluster, message }) => [cluster, message.match(/json, line \d+|still has sync off/)?.[0]]),
  ).toEqual([
    ['blog', 'json, line 2'],
    ['edited', 'still has sync off'],
    ['shop', 'json, line 4'],
  ]);
});
