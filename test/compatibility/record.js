/** `node test/compatibility/record.js COMMIT`: has that commit write the fixtures in `releases/`. */
import { fileURLToPath } from 'node:url';
import { runTypeScript } from '../run-typescript.js';

await runTypeScript(fileURLToPath(new URL('record-release.ts', import.meta.url)));
