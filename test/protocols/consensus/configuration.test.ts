/** Configurations are stored in logs and snapshots, which later versions of conclave have to read. */
import { describe, expect, it } from 'vitest';
import { decodeConfiguration, encodeConfiguration } from '../../../src/protocols/consensus/configuration.js';

const address = { id: 'n1', host: '127.0.0.1', clientPort: 7401, peerPort: 7501 };
const joint = {
  voters: ['n1', 'é'],
  votersOutgoing: ['n2'],
  learners: ['n3'],
  removed: [],
  addresses: [address],
};
const decode = (text: string) => decodeConfiguration(Buffer.from(text));

describe('an encoded configuration', () => {
  it('includes the members and their addresses', () => {
    expect(decodeConfiguration(encodeConfiguration(joint))).toEqual(joint);
  });

  it('from an earlier version has no addresses', () => {
    const text = '{"voters":["n1","é"],"votersOutgoing":["n2"],"learners":["n3"]}';
    const without = { ...joint, addresses: [] };
    expect(decode(text)).toEqual(without);
    expect(Buffer.from(encodeConfiguration(without)).toString()).toBe(text);
  });

  it('from a later version may have unknown fields', () => {
    const later = { ...joint, addresses: [{ ...address, zone: 'a' }], weights: [1] };
    expect(decode(JSON.stringify(later))).toMatchObject(joint);
  });

  it.each([
    ['is not JSON', '{'],
    ['is not an object', '7'],
    ['has no array of voters', '{"voters":"n1","votersOutgoing":[],"learners":[]}'],
    ['has no learners', '{"voters":[],"votersOutgoing":[]}'],
    [
      'has an incomplete address',
      '{"voters":[],"votersOutgoing":[],"learners":[],"addresses":[{"id":"n1"}]}',
    ],
  ])('is rejected if it %s', (_, text) => {
    expect(decode(text)).toBeNull();
  });
});
