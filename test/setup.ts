/** Runs before each test file. Gives it the seed, and its own ports, because files run in parallel. */
import * as fc from 'fast-check';
import { takePortBlock } from './cluster/local/free-ports.js';
import { TEST_SEED } from './seed.js';

fc.configureGlobal({ seed: TEST_SEED });
await takePortBlock();
