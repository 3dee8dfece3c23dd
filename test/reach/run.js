/** `npm run reach -- [TIME]`: runs a campaign of the simulator, and prints how much of each module it has run. */
import { fileURLToPath } from 'node:url';
import { runTypeScript } from '../run-typescript.js';

await runTypeScript(fileURLToPath(new URL('measure-reach.ts', import.meta.url)));
