/** How the adapters for JavaScript get into the Node processes of a command. */
import { builtFile } from '../../../base/system/built-file.js';

/** The variables to set, which keep the user's own settings. */
export function nodeEnvironment(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const preload = `--require "${builtFile('adapters', 'preload.cjs').replace(/["\\]/g, '\\$&')}"`;
  return { NODE_OPTIONS: environment.NODE_OPTIONS ? `${environment.NODE_OPTIONS} ${preload}` : preload };
}
