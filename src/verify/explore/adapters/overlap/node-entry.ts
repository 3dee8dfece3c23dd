/** Before Node.js 26, the main file passes the hooks of `module.register` only if some `--import` is given. */
import { OVERLAP_VARIABLE } from './protocol.js';

export const EMPTY_IMPORT = '--import=data:text/javascript,';

/** Node.js 26 deprecates `register`. In some earlier versions, its successor does not work together with it. */
export const usesSyncHooks = (): boolean => Number.parseInt(process.versions.node, 10) >= 26;

export const needsEmptyImport = (options: readonly string[]): boolean =>
  Boolean(process.env[OVERLAP_VARIABLE]) && !usesSyncHooks() && !options.includes(EMPTY_IMPORT);
