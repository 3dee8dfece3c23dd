/** `npm run test:releases -- [FILE ...] [-t NAME]`: runs the tests of earlier releases on this build. */
import { fileURLToPath } from 'node:url';
import { runTypeScript } from '../../run-typescript.js';

await runTypeScript(fileURLToPath(new URL('run-released-tests.ts', import.meta.url)));
