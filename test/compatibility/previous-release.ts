/** The release at the floor, whose processes work beside those of this build. */
import { join } from 'node:path';
import { buildRelease } from './build-release.js';

export { BUILDING, hasHistory } from './build-release.js';

export const PREVIOUS_RELEASE = '268bf2bdf';

/** The path of the release's program. Only a test of how older processes are refused names a commit. */
export async function releasedProgram(commit: string = PREVIOUS_RELEASE): Promise<string> {
  return join(await buildRelease(commit), 'bin', 'run.js');
}
