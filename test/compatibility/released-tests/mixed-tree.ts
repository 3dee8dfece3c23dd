/**
 * Makes a folder that has the tests, manual and examples of a release, and the package of this build. The release is not built, and its
 * commands are emptied, so no test can run them by mistake. Its other sources stay, because tests prepare and inspect clusters with them.
 */
import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { extractRelease, PROJECT } from '../build-release.js';
import { filesIn } from '../stored-folder.js';

const HERE = 'test/compatibility/released-tests';
export const REPORTER = `./${HERE}/reporter.ts`;

/** These parts of the package are what a user of the release has read and copied. */
const KEPT = /^!?(docs|examples)|\.md$/;

/** The files through which tests would reach the release's own commands and library, and what leads them to the build instead. */
const REDIRECTED: Readonly<Record<string, string>> = {
  'test/ui/cli/commands-in-process.ts': `export * from '../../../${HERE}/built-commands.js';`,
  'src/cluster/library/index.ts': "export * from 'conclave';",
  'src/cluster/library/start-cluster.ts': "export { startCluster as startLocalCluster } from 'conclave';",
  'src/cluster/library/connect-locally.ts': "export { connect as connectLocally } from 'conclave';",
};

export interface Rewording {
  readonly file: string;
  readonly before: string;
  readonly after: string;
}

function reword(folder: string, { file, before, after }: Rewording): void {
  const text = readFileSync(join(folder, file), 'utf8');
  if (!text.includes(before))
    throw new Error(`${file} does not contain "${before}". Correct differences.ts.`);
  writeFileSync(join(folder, file), text.split(before).join(after));
}

export async function mixWithBuild(
  commit: string,
  folder: string,
  rewordings: readonly Rewording[],
): Promise<void> {
  await extractRelease(commit, folder);
  for (const rewording of rewordings) reword(folder, rewording);
  rmSync(join(folder, HERE), { recursive: true, force: true });
  // The files stay, because the release's manual names some of them.
  for (const file of filesIn(join(folder, 'commands'))) writeFileSync(join(folder, 'commands', file), '');
  const { files }: { files: string[] } = JSON.parse(readFileSync(join(PROJECT, 'package.json'), 'utf8'));
  // They are copied, so that another build may run meanwhile.
  for (const path of ['package.json', HERE, ...files.filter((one) => !KEPT.test(one))])
    cpSync(join(PROJECT, path), join(folder, path), { recursive: true });
  symlinkSync(join(PROJECT, 'node_modules'), join(folder, 'node_modules'));
  for (const [path, text] of Object.entries(REDIRECTED)) writeFileSync(join(folder, path), text);
}
