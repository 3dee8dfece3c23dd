/** Changes of configurations, for any members. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { newConfiguration } from '../../../src/protocols/consensus/configuration.js';
import {
  enterChange,
  isJoint,
  leaveJoint,
  type MemberChange,
  memberRole,
  NO_CHANGE,
  reasonAgainst,
} from '../../../src/protocols/consensus/member-change.js';
import { isQuorum, membersOf } from '../../../src/protocols/consensus/quorum.js';
import type { Configuration, MemberAddress } from '../../../src/protocols/consensus/types.js';

const MEMBERS_MAX = 6;

function addressOf(id: string): MemberAddress {
  return { id, host: id, clientPort: 7400, peerPort: 7500 };
}

/** A configuration of up to six members, and a change that is possible in it. */
const possibleChange = fc
  .record({
    voterCount: fc.integer({ min: 1, max: 5 }),
    learnerCount: fc.integer({ min: 0, max: 1 }),
    fates: fc.array(fc.constantFrom('stays', 'changes', 'leaves'), {
      minLength: MEMBERS_MAX,
      maxLength: MEMBERS_MAX,
    }),
    added: fc.integer({ min: 0, max: 1 }),
  })
  .map(({ voterCount, learnerCount, fates, added }) => {
    const ids = Array.from({ length: voterCount + learnerCount }, (_, place) => `n${place + 1}`);
    const voters = ids.slice(0, voterCount);
    const learners = ids.slice(voterCount);
    const configuration: Configuration = { ...newConfiguration(voters, ids.map(addressOf)), learners };
    const change: MemberChange = {
      add: added === 0 ? [] : [addressOf('n9')],
      promote: learners.filter((id) => fates[ids.indexOf(id)] === 'changes'),
      demote: voters.filter((id) => fates[ids.indexOf(id)] === 'changes'),
      remove: ids.filter((id) => fates[ids.indexOf(id)] === 'leaves'),
    };
    return { configuration, change };
  })
  .filter(({ configuration, change }) => reasonAgainst(configuration, change) === null);

/** Whether two disjoint groups of nodes could each decide something, one by `before` and one by `after`. */
function canDisagree(before: Configuration, after: Configuration): boolean {
  const ids = [...new Set([...membersOf(before), ...membersOf(after)])];
  for (let group = 0; group < 2 ** ids.length; group += 1) {
    const isIn = (id: string): boolean => (group & (1 << ids.indexOf(id))) !== 0;
    if (isQuorum(before, isIn) && isQuorum(after, (id) => !isIn(id))) return true;
  }
  return false;
}

describe('a change of the members', () => {
  it('never lets two configurations in a row decide without each other', async () => {
    await fc.assert(
      fc.property(possibleChange, ({ configuration, change }) => {
        const entered = enterChange(configuration, change);
        expect(canDisagree(configuration, entered)).toBe(false);
        if (isJoint(entered)) expect(canDisagree(entered, leaveJoint(entered))).toBe(false);
      }),
    );
  });

  it('ends with exactly the members that it asked for, and remembers who left', async () => {
    await fc.assert(
      fc.property(possibleChange, ({ configuration, change }) => {
        const entered = enterChange(configuration, change);
        const final = isJoint(entered) ? leaveJoint(entered) : entered;
        const { add, demote, promote, remove } = change;
        for (const { id } of add) expect(memberRole(final, id)).toBe('learner');
        for (const id of demote) expect(memberRole(final, id)).toBe('learner');
        for (const id of promote) expect(memberRole(final, id)).toBe('voter');
        for (const id of remove) expect(memberRole(final, id)).toBe('removed');
        expect([...final.removed].sort()).toEqual([...remove].sort());
        expect(final.addresses.map(({ id }) => id).sort()).toEqual([...membersOf(final)].sort());
        expect(isJoint(final)).toBe(false);
      }),
    );
  });

  it('is joint only if the voters change', () => {
    const configuration = { ...newConfiguration(['n1', 'n2']), learners: ['n3'] };
    expect(isJoint(enterChange(configuration, { ...NO_CHANGE, add: [addressOf('n4')] }))).toBe(false);
    expect(isJoint(enterChange(configuration, { ...NO_CHANGE, remove: ['n3'] }))).toBe(false);
    const joint = enterChange(configuration, { ...NO_CHANGE, promote: ['n3'], remove: ['n1'] });
    expect(['n1', 'n2', 'n3'].map((id) => memberRole(joint, id))).toEqual(['leaving', 'voter', 'joining']);
  });

  it('gives no new member an address that another one uses', () => {
    const at = (id: string, host: string, clientPort: number, peerPort: number): MemberAddress => ({
      id,
      host,
      clientPort,
      peerPort,
    });
    const configuration = newConfiguration(['n1'], [at('n1', '127.0.0.1', 7401, 7501)]);
    const reason = (...add: MemberAddress[]): string | null =>
      reasonAgainst(configuration, { ...NO_CHANGE, add });
    expect(reason(at('n2', '127.0.0.1', 7401, 7502))).toBe('n1 already uses port 7401 of 127.0.0.1');
    expect(reason(at('n2', 'localhost', 7501, 7502))).toBe('n1 already uses port 7501 of localhost');
    expect(reason(at('n2', 'a', 1, 2), at('n3', 'A', 3, 1))).toBe('n2 already uses port 1 of A');
    expect(reason(at('n2', '127.0.0.2', 7401, 7501))).toBeNull();
  });
});
