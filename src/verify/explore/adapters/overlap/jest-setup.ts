/** The first file in Jest's sandbox. The runtime comes from outside, where a test can mock neither its modules nor its timers. */
import { runInThisContext } from 'node:vm';

// jest-transformer.ts has left this function there.
runInThisContext('globalThis')[Symbol.for('conclave.overlap.install')](globalThis);
