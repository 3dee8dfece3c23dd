/** `npm run seeds`: renews the seeds that show the planted bugs of the simulator. */
import { fileURLToPath } from 'node:url';
import { runTypeScript } from '../run-typescript.js';

await runTypeScript(fileURLToPath(new URL('renew-seeds.ts', import.meta.url)));
