/** Commands that only nodes create. Clients cannot send them, because their names are in no command table. */

import { lockHandlers } from '../locks/handlers.js';
import { rewindHandlers } from '../rewind/handlers.js';
import type { Handler } from './execution.js';
import { sweepKey } from './hashes/fields.js';
import { internalReads } from './internal-reads.js';
import {
  DROP_SCRIPTS,
  dropScripts,
  FIND_SCRIPT,
  findScript,
  KEEP_SCRIPT,
  keepScript,
} from './scripts/script-cache.js';

/** Does nothing. It begins the effects of scripts, and is followed by a fingerprint of their request. */
export const EFFECTS_MARK = '#EFFECTS';
/** Removes some of the due fields of a hash. Only gateways to etcd need it, so it is in no log. */
export const SWEEP_FIELDS = '#SWEEPFIELDS';
const SWEPT_FIELDS_MAX = 2048;

export const internalCommands: ReadonlyMap<string, Handler> = new Map([
  ...internalReads,
  ...lockHandlers,
  ...rewindHandlers,
  [DROP_SCRIPTS, dropScripts],
  [EFFECTS_MARK, () => null],
  [FIND_SCRIPT, (execution, [, name = '']) => findScript(execution, name)],
  [KEEP_SCRIPT, keepScript],
  [SWEEP_FIELDS, (execution, [, key = '']) => Number(sweepKey(execution, key, SWEPT_FIELDS_MAX))],
]);
