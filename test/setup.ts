/** Runs before each test file and gives it its own ports, because files run in parallel. */
import { takePortBlock } from './cluster/local/free-ports.js';

await takePortBlock();
