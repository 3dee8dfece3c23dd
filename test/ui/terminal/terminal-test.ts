/** Like `test`, but skipped on platforms without pseudo-terminals. */
import { test } from 'vitest';
import { hasPseudoTerminal } from './pseudo-terminal.js';

export const terminalTest = test.skipIf(!hasPseudoTerminal);
