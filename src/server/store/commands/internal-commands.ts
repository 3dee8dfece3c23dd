/** Commands that only nodes create. Clients cannot send them, because their names are in no command table. */

import { lockHandlers } from '../locks/handlers.js';
import { rewindHandlers } from '../rewind/handlers.js';
import type { Handler } from './execution.js';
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

export const internalCommands: ReadonlyMap<string, Handler> = new Map([
  ...internalReads,
  ...lockHandlers,
  ...rewindHandlers,
  [DROP_SCRIPTS, dropScripts],
  [EFFECTS_MARK, () => null],
  [FIND_SCRIPT, (execution, [, name = '']) => findScript(execution, name)],
  [KEEP_SCRIPT, keepScript],
]);
