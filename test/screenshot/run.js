/** `npm run screenshot`: saves pictures of the dashboard on real clusters to docs/. */
import { fileURLToPath } from 'node:url';
import { runTypeScript } from '../run-typescript.js';

await runTypeScript(fileURLToPath(new URL('take-screenshot.ts', import.meta.url)));
