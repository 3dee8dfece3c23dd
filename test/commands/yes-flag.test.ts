/** A script can pass `--yes` to every command that deletes data or replaces a file. */
import { readFileSync } from 'node:fs';
import type { Manifest } from '@oclif/core/interfaces';
import { expect, test } from 'vitest';

const manifest: Manifest = JSON.parse(
  readFileSync(new URL('../../oclif.manifest.json', import.meta.url), 'utf8'),
);
const DELETING_SUMMARY = /^(?:Delete|Remove|Replace|Forget|Undo|Rebuild)\b/;
/** Their summaries do not show that they can. */
const OTHERS = [
  ...['config:reset', 'doctor', 'down', 'exec', 'fault:chaos', 'fault:schedule', 'import', 'locks', 'move'],
  ...['node:start', 'recover', 'snapshot', 'backup', 'explore', 'export', 'play', 'sim:shrink', 'trace'],
];
const deleting = Object.values(manifest.commands).filter(({ summary = '' }) =>
  DELETING_SUMMARY.test(summary),
);

test.each([...deleting.map(({ id }) => id), ...OTHERS])('%s accepts --yes and -y', (id) => {
  expect(manifest.commands[id]?.flags.yes).toMatchObject({ type: 'boolean', char: 'y' });
});
