/** `node test/compatibility/init/record.js COMMIT`: has that commit write its file in `recorded/`. */
import { fileURLToPath } from 'node:url';
import { runTypeScript } from '../../run-typescript.js';

await runTypeScript(fileURLToPath(new URL('record-init.ts', import.meta.url)));
