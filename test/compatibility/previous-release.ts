/** The release at the floor, whose processes work beside those of this build. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { buildRelease } from './build-release.js';

/** The first test of each release builds it and may have to install it, which takes minutes on a busy machine. */
export const BUILDING = { timeout: 600_000 };
export const hasHistory = spawnSync('git', ['cat-file', '-e', '2cb29b9']).status === 0;

export const PREVIOUS_RELEASE = 'a7833a3da';
/** The last release whose processes are refused. */
export const BELOW_FLOOR = '268bf2bdf';

/** The path of the release's program. Only a test of how older processes are refused names a commit. */
export async function releasedProgram(commit: string = PREVIOUS_RELEASE): Promise<string> {
  return join(await buildRelease(commit), 'bin', 'run.js');
}
