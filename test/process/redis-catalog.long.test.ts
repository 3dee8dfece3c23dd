/** Compares what COMMAND says about every command and subcommand with what Redis 8 and Valkey 9 say. One of them must match. */

import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Random } from '../../src/base/random/random.js';
import { describedCommand } from '../../src/base/resp/catalog/catalog.js';
import { keysOf } from '../../src/base/resp/catalog/command-keys.js';
import { MISSING_COMMANDS } from '../../src/base/resp/catalog/missing-commands.js';
import { MISSING_OPTIONS } from '../../src/base/resp/catalog/missing-options.js';
import { commandCatalog } from '../../src/server/redis/catalog/command-catalog.js';
import { TEST_SEED } from '../seed.js';
import { startHost, TestClient } from '../server/redis/harness.js';
import { comparableCommands } from './redis-comparison/command-info.js';
import { hasRivals, NEEDS_RIVALS, Rivals } from './redis-comparison/rivals.js';

const OURS = commandCatalog.all().flatMap((command) => [command, ...(command.subcommands?.values() ?? [])]);
const OUR_NAMES = new Set(OURS.map(({ name }) => name.toLowerCase()));
const PAGE = fileURLToPath(new URL('../../docs/reference/redis-commands.md', import.meta.url));
const MISSING_LIST = /(?<=^#+ Commands that conclave lacks\n[^#]*```text\n)[^`]*/m;
/** Numbers of keys, and the options that decide where keys are or what happens to them. */
const WORDS = ['a', 'b', '0', '1', '2', '3', '-1', 'get', 'SET', 'OVERFLOW', 'STORE', 'BY', 'LIMIT'];
/** Redis mistakes such a destination for an option, and then names a key that the command does not write. */
const MISREAD_SORT = /^sort .+ STORE (get|STORE|BY|LIMIT) /;
/** Options that a command's syntax does not spell out. SHUTDOWN is refused as a whole. */
const BEYOND_SYNTAX: Readonly<Record<string, readonly string[]>> = {
  BITFIELD: ['WRAP', 'SAT', 'FAIL'],
  FLUSHALL: ['ASYNC', 'SYNC'],
  FLUSHDB: ['ASYNC', 'SYNC'],
  SHUTDOWN: ['NOW', 'FORCE'],
};
const STREAM_READS = [
  'XREAD STREAMS a 0',
  'XREAD COUNT 1 BLOCK 5 streams a b 0 0',
  'XREAD STREAMS a b 0',
  'XREAD COUNT 1 STREAMS a',
  'XREADGROUP GROUP streams STREAMS NOACK STREAMS a b > >',
];

describe.skipIf(!hasRivals)(`COMMAND answers like Redis and Valkey (${NEEDS_RIVALS})`, () => {
  let rivals: Rivals;

  beforeAll(async () => {
    rivals = await Rivals.start();
  });
  afterAll(() => rivals.stop());

  /** `all` has clients of the node, Redis and Valkey. `names` are the commands of both rivals. */
  async function connect(protocol: 2 | 3) {
    const clients = await Promise.all(rivals.addresses.map(({ port }) => TestClient.open(port)));
    for (const client of clients) onTestFinished(() => client.destroy());
    const all = [await (await startHost()).connect(), ...clients];
    await Promise.all(all.map((each) => each.call(`HELLO ${protocol}`)));
    const [ofRedis = [], ofValkey = []] = (await Promise.all(
      clients.map((each) => each.call('COMMAND LIST')),
    )) as string[][];
    const names = ofRedis.filter((name) => ofValkey.includes(name)).sort();
    return { all, ofRedis, names, shared: names.filter((name) => OUR_NAMES.has(name)) };
  }

  async function bytesOf(client: TestClient, words: readonly string[]): Promise<string> {
    client.received = '';
    await client.call(words);
    return client.received;
  }

  it.each([2, 3] as const)('INFO has the same bytes in RESP%i', async (protocol) => {
    const { all, shared } = await connect(protocol);
    expect(shared.length).toBeGreaterThan(250);
    for (const name of shared) {
      const words = ['COMMAND', 'INFO', name];
      const [actual, ...expected] = await Promise.all(
        all.map((each) => bytesOf(each, words).then(comparableCommands)),
      );
      expect.soft(actual, name).toEqual(expected.find((each) => each === actual) ?? expected[0]);
    }
  });

  it(`GETKEYS and GETKEYSANDFLAGS find the same keys in valid and invalid calls (TEST_SEED=${TEST_SEED})`, async () => {
    const { all, shared } = await connect(3);
    const random = new Random(TEST_SEED, 'keys');
    const calls = shared.flatMap((name) =>
      Array.from({ length: 24 }, (_, round) =>
        [...name.split('|'), ...Array.from({ length: round % 8 }, () => random.pick(WORDS))].join(' '),
      ),
    );
    const requests = [...calls.filter((call) => !MISREAD_SORT.test(call)), ...STREAM_READS].flatMap(
      (call) => [`COMMAND GETKEYS ${call}`, `COMMAND GETKEYSANDFLAGS ${call}`],
    );
    const [actual = [], redis = [], valkey = []] = await Promise.all(
      all.map((each) => each.ask(...requests)),
    );
    const differences = requests
      .map((request, at) => ({ request, rivals: [redis[at], valkey[at]], node: actual[at] }))
      .filter((each) => !each.rivals.some((reply) => isDeepStrictEqual(reply, each.node)));
    expect(differences.slice(0, 10)).toEqual([]);
    const misrouted = requests.filter((request, at) => {
      const [, subcommand, ...words] = request.split(' ');
      if (subcommand !== 'GETKEYS' || !Array.isArray(actual[at])) return false;
      return String(keysOf(describedCommand(words[0]!)!, words)) !== String(actual[at]);
    });
    expect(misrouted.slice(0, 10), 'nodes route by other keys').toEqual([]);
  });

  it('LIST selects the same commands by every category and by patterns', async () => {
    const { all, shared } = await connect(2);
    const categories = (await all[2]!.call('ACL CAT')) as string[];
    const filters = [
      ...categories.map((each) => `ACLCAT ${each}`),
      'ACLCAT Hash',
      'PATTERN *|h*',
      'PATTERN X[G-I]*',
    ];
    for (const filter of filters) {
      const [actual = [], redis = [], valkey = []] = await Promise.all(
        all.map(async (each) => {
          const listed = (await each.call(`COMMAND LIST FILTERBY ${filter}`)) as string[];
          return listed.filter((name) => shared.includes(name)).sort();
        }),
      );
      const isAgreed = (name: string): boolean => redis.includes(name) === valkey.includes(name);
      expect.soft(actual.filter(isAgreed), filter).toEqual(redis.filter(isAgreed));
    }
  });

  // With -u, it rewrites the list.
  it('the manual lists every command and subcommand that conclave lacks', async () => {
    const { names } = await connect(2);
    const page = readFileSync(PAGE, 'utf8');
    expect(page).toMatch(MISSING_LIST);
    const missing = names.filter((name) => !OUR_NAMES.has(name));
    await expect(page.replace(MISSING_LIST, missingList(missing))).toMatchFileSnapshot(PAGE);
  });

  it('conclave has or knows that it lacks each command of Redis 8.8', async () => {
    const missing = (await connect(2)).ofRedis
      .filter((name) => !OUR_NAMES.has(name) && (!name.includes('|') || OUR_NAMES.has(name.split('|')[0]!)))
      .map((name) => name.toUpperCase());
    expect(MISSING_COMMANDS.toSorted()).toEqual(missing.sort());
  });

  it('conclave has or knows that it lacks each option of Redis 8.8', async () => {
    const documented = fieldsOf(await (await connect(2)).all[1]!.call('COMMAND DOCS'));
    const missing = Object.entries(documented).flatMap(([name, description]) => {
      const known = describedCommand(name);
      if (known === undefined) return [];
      const words = [...known.syntax.split(/\W+/), ...(BEYOND_SYNTAX[known.name] ?? [])];
      return optionsOf(description)
        .filter((option) => /^\w+$/.test(option) && !words.includes(option))
        .map((option) => `${known.name} ${option}`);
    });
    const listed = [...MISSING_OPTIONS]
      .filter(([name]) => name !== 'HSETEX')
      .flatMap(([name, options]) => options.missing.map((option) => `${name} ${option.split(' ').at(-1)}`));
    expect(listed.sort()).toEqual(missing.sort());
  });
});

function fieldsOf(reply: unknown): Record<string, unknown> {
  const list = reply as unknown[];
  return Object.fromEntries(list.flatMap((name, at) => (at % 2 === 0 ? [[name, list[at + 1]]] : [])));
}

/** The literal words of a command or an argument in COMMAND DOCS. */
function optionsOf(description: unknown): string[] {
  const { arguments: parts = [], token = [] } = fieldsOf(description);
  return [token as string, (parts as unknown[]).flatMap(optionsOf)].flat();
}

/** Whole commands first, then a line for each command that lacks only some subcommands. */
function missingList(names: readonly string[]): string {
  const lines = new Map([['', names.filter((name) => !name.includes('|'))]]);
  for (const [command = '', subcommand] of names.map((name) => name.split('|'))) {
    if (subcommand !== undefined && OUR_NAMES.has(command))
      lines.set(command, [...(lines.get(command) ?? [`${command}:`]), subcommand]);
  }
  const wrapped = (words: readonly string[]): string =>
    words
      .join(' ')
      .replace(/(.{1,120})( |$)/g, '$1\n  ')
      .trimEnd();
  return `${[...lines.values()].map(wrapped).join('\n').toUpperCase()}\n`;
}
