/** `npm run screenshot`: saves the pictures of the manual to docs/. */
import { fileURLToPath } from 'node:url';
import { runTypeScript } from '../run-typescript.js';

await runTypeScript(fileURLToPath(new URL('take-screenshot.ts', import.meta.url)));
