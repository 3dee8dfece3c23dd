/** How the adapters for JavaScript get into the Node processes of a command. */
import { delimiter } from 'node:path';
import { builtFile } from '../../../base/system/built-file.js';

/** The variables to set, which keep the user's own settings. */
export function nodeEnvironment({ NODE_OPTIONS, PATH }: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const preload = `--require "${builtFile('adapters', 'preload.cjs').replace(/["\\]/g, '\\$&')}"`;
  return {
    NODE_OPTIONS: NODE_OPTIONS ? `${NODE_OPTIONS} ${preload}` : preload,
    // With these two, node.sh repairs NODE_OPTIONS.
    CONCLAVE_EXPLORE_PRELOAD: preload,
    PATH: PATH && `${builtFile('adapters', 'node-bin')}${delimiter}${PATH}`,
  };
}
