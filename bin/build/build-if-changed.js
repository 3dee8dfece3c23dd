/** Builds the package before the tests, unless `npm install` or an earlier build has left it up to date. */
import { fileURLToPath } from 'node:url';
import { isBuildCurrent } from './build-record.js';

if (!isBuildCurrent(fileURLToPath(new URL('../..', import.meta.url)))) await import('./build.js');
