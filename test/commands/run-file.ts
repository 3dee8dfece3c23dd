/** The path of conclave's program. This file is as deep as `dist/scripts/`, so the path also holds in a bundled script. */
import { fileURLToPath } from 'node:url';

export const RUN = fileURLToPath(new URL('../../bin/run.js', import.meta.url));
