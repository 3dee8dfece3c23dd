/** `node test/compatibility/surface/record.js COMMIT [PART…]`: records the public surface of a release. */
import { fileURLToPath } from 'node:url';
import { runTypeScript } from '../../run-typescript.js';

await runTypeScript(fileURLToPath(new URL('record-surface.ts', import.meta.url)));
