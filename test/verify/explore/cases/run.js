/** `npm run cases`: records the runs that the explorer's rules are tested on. */
import { fileURLToPath } from 'node:url';
import { runTypeScript } from '../../../run-typescript.js';

await runTypeScript(fileURLToPath(new URL('record-cases.ts', import.meta.url)));
