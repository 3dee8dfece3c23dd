/** Token collisions, on a tiny ring where most tokens collide and on a real one. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { sortByToken } from '../../../src/protocols/ring/sort-tokens.js';
import {
  buildTable,
  dropOwners,
  mergeTables,
  REMOVED,
  type TokenTable,
} from '../../../src/protocols/ring/token-table.js';

/** Only a few different values, spread over the whole range, so that each has many claims. */
const token = fc.oneof(
  fc.integer({ min: 0, max: 5 }),
  fc.constantFrom(0xffffffff, 0x80000000, 0x7fffffff),
  fc.integer({ min: 0, max: 0xffffffff }),
);
const owners = fc.array(fc.array(token, { maxLength: 12 }), { minLength: 1, maxLength: 5 });

interface Claim {
  readonly token: number;
  readonly owner: number;
}

/** All claims in the order that the rule requires, computed in the simplest way. */
function claimsOf(tokensOf: ReadonlyArray<readonly number[]>): Claim[] {
  return tokensOf
    .flatMap((tokens, owner) => tokens.map((each) => ({ token: each, owner })))
    .sort((one, other) => one.token - other.token || one.owner - other.owner);
}

function claimsIn(table: TokenTable): Claim[] {
  return Array.from(table.tokens, (each, at) => ({ token: each, owner: table.owners[at] ?? -1 }));
}

const build = (tokensOf: ReadonlyArray<readonly number[]>): TokenTable =>
  buildTable(tokensOf.map((tokens) => Uint32Array.from(tokens)));

test('equal tokens are sorted by owner, and no claim is lost', async () => {
  await fc.assert(
    fc.property(owners, (some) => {
      expect(claimsIn(build(some))).toEqual(claimsOf(some));
    }),
  );
});

test('merging an owner gives the same table as building it with that owner', async () => {
  await fc.assert(
    fc.property(owners, fc.nat(4), (some, choice) => {
      const rank = choice % some.length;
      const others = build(some.filter((_, owner) => owner !== rank));
      const renumbered = Uint32Array.from([...some.keys()].filter((owner) => owner !== rank));
      const alone = dropOwners(build([some[rank] ?? []]), Uint32Array.of(rank));
      expect(claimsIn(mergeTables(others, renumbered, alone))).toEqual(claimsOf(some));
    }),
  );
});

test('dropping an owner gives the same table as building it without that owner', async () => {
  await fc.assert(
    fc.property(owners, fc.nat(4), (some, choice) => {
      const gone = choice % some.length;
      const renumbered = Uint32Array.from(some.keys(), (owner) => (owner > gone ? owner - 1 : owner));
      renumbered[gone] = REMOVED;
      const rest = dropOwners(build(some), renumbered);
      expect(claimsIn(rest)).toEqual(claimsOf(some.filter((_, owner) => owner !== gone)));
    }),
  );
});

test('a search finds the first token at or after the hash', async () => {
  await fc.assert(
    fc.property(owners, fc.array(token, { minLength: 1 }), (some, hashes) => {
      const table = build(some);
      for (const hash of hashes) {
        const first = claimsOf(some).findIndex((claim) => claim.token >= hash);
        expect(table.firstFrom(hash)).toBe(first === -1 ? table.length : first);
        expect(table.positionOf(hash)).toBe(Math.max(0, first));
      }
    }),
  );
});

test('a search works if all tokens are in one bucket', () => {
  const crowd = Array.from({ length: 5000 }, (_, number) => 1000 + 2 * number);
  const table = build([crowd]);
  for (let hash = 990; hash < 11_010; hash += 1) {
    const expected = hash <= 1000 ? 0 : Math.ceil((hash - 1000) / 2);
    expect(table.firstFrom(hash)).toBe(Math.min(expected, crowd.length));
  }
});

test('the sort keeps the order of equal tokens', async () => {
  await fc.assert(
    fc.property(fc.array(token, { maxLength: 200 }), (tokens) => {
      const sorted = sortByToken(Uint32Array.from(tokens), Uint32Array.from(tokens.keys()));
      const expected = [...tokens.entries()].sort(([, one], [, other]) => one - other);
      expect([...sorted.tokens]).toEqual(expected.map(([, each]) => each));
      expect([...sorted.owners]).toEqual(expected.map(([at]) => at));
    }),
  );
});
