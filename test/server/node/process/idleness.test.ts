import { expect, it } from 'vitest';
import { Idleness } from '../../../../src/server/node/process/idleness.js';

it('clients count although they came and went between two checks', () => {
  const idleness = new Idleness(0);
  expect(idleness.measure({ connections: 0, connectionsReceived: 0 }, 1000)).toBe(1000);
  expect(idleness.measure({ connections: 0, connectionsReceived: 3 }, 2000)).toBe(0);
  expect(idleness.measure({ connections: 0, connectionsReceived: 3 }, 3000)).toBe(1000);
  expect(idleness.measure({ connections: 1, connectionsReceived: 4 }, 4000)).toBe(0);
  expect(idleness.measure({ connections: 1, connectionsReceived: 4 }, 5000)).toBe(0);
});
