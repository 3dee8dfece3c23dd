/** Many simulated hours of faults with new seeds. Hundreds of fixed seeds are run by `.ci/run`. */
import { describe } from 'vitest';
import { itViolatesNoInvariant } from './random-runs.js';

describe('Raft violates no invariant', () => itViolatesNoInvariant('raft', { fixed: 10, fresh: 16 }));
describe('Paxos violates no invariant', () => itViolatesNoInvariant('paxos', { fresh: 8 }));
