/** The table of ballots as the dashboard draws it from the facts of real cores, which promise their next ballot in advance. */
import { describe, expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { painter } from '../../../../src/base/text/paint.js';
import { printedLines } from '../../../../src/base/text/span.js';
import type { BallotFact } from '../../../../src/contracts/trace/ballots/ballot-fact.js';
import { type BallotTables, tablesAfter } from '../../../../src/contracts/trace/ballots/ballot-table.js';
import { BallotFeed } from '../../../../src/server/replica/engines/paxos/ballot-feed.js';
import type { SingleCommand } from '../../../../src/server/store/command.js';
import { SingleKeyMachine } from '../../../../src/server/store/single-key.js';
import { ballotLines } from '../../../../src/ui/dashboard/view/panels/ballot-lines.js';
import { ASCII } from '../../../../src/ui/terminal/glyphs.js';
import { Network } from '../../../protocols/paxos/network.js';
import { TEST_SEED } from '../../../seed.js';

const NODES = ['n1', 'n2', 'n3'];

class Watched {
  readonly network = new Network(3, { countersReserved: 100_000 });
  tables: BallotTables = [];
  cutOff: string | null = null;
  nowMs = 0;
  /** Leaves out what a node does not always know when it reports a ballot. */
  lacksOptionalFields = false;
  private readonly commands = new Map<number, SingleCommand>();
  private latest: SingleCommand | undefined;

  constructor() {
    this.network.loses = ({ from, to }) => from === this.cutOff || to === this.cutOff;
  }

  watch(...nodes: readonly string[]): this {
    for (const id of nodes) {
      const feed = new BallotFeed(
        this.network.node(id).core,
        (request) => this.commands.get(request) ?? this.latest,
      );
      const obstacleTo = (to: string) => (id === this.cutOff || to === this.cutOff ? 'cut off' : null);
      feed.follow({ nowMs: () => this.nowMs, obstacleTo, onFact: (fact) => this.take(fact) });
      const held = feed.lastUsed(this.nowMs);
      if (held !== null) this.take(held);
    }
    return this;
  }

  /** Each line is a node and a Redis command on the key k, as in `n1 SET k A`. */
  run(...lines: readonly string[]): this {
    for (const line of lines) {
      const [node = '', ...words] = line.split(' ');
      const command = { kind: 'single', database: 0, arguments: words } as const;
      this.latest = command;
      const change = (state: string | null) => ({
        ...new SingleKeyMachine().run(state, command, this.nowMs),
        reply: '',
      });
      this.commands.set(this.network.start(node, '\0k', change), command);
      this.network.settle();
    }
    return this;
  }

  restart(id: string): this {
    this.network.node(id).crash();
    this.network.node(id).restart();
    return this;
  }

  drawn(height = 40, width = 80): string {
    return printedLines(ballotLines(this.tables, NODES, ASCII, { width, height }), painter(false)).join('\n');
  }

  private take(fact: BallotFact): void {
    const isNew = (name: string): boolean =>
      ['floor', 'purpose', 'isUnchanged', 'skipsPrepare'].includes(name);
    const json = JSON.stringify(fact, (name, value) =>
      this.lacksOptionalFields && isNew(name) ? undefined : value,
    );
    this.tables = tablesAfter(this.tables, JSON.parse(json));
  }
}

const watched = (): Watched => new Watched().watch(...NODES);

describe('the table says what a command has done', () => {
  it.each([
    ['a read', ['n1 SET k A', 'n2 GET k'], /prepare \(read\).*accept "A" \(read\).*a read changes nothing/s],
    ['a read in one round', ['n1 SET k A', 'n1 GET k'], /accept "A" \(read\).*\n.*no prepare is needed/],
    ['a read of a missing key', ['n1 GET k'], /so the key does not exist\n.*accept \(no key\) \(read\)/],
    [
      'a write after such a read',
      ['n1 GET k', 'n2 SET k A'],
      /adopt the key's absence.*create the key with "A"/s,
    ],
    ['a deletion', ['n1 SET k A', 'n2 DEL k'], /accept deletion.*\n.*to "A", and proposes to delete the key/],
    ['a write after a deletion', ['n1 SET k A', 'n2 DEL k', 'n3 SET k 5'], /n3 must adopt the deletion/],
    ['a deletion of a missing key', ['n1 DEL k'], /accept \(no key\) .*\n.*this write has nothing to change/],
    ['a failed condition', ['n1 SET k A', 'n2 SET k B NX'], /nothing to change, so n2 proposes "A" again/],
    ['a change', ['n1 SET k A', 'n2 APPEND k B'], /to "A", and proposes "AB" as the key's next version/],
    [
      'a change in one round',
      ['n1 SET k A', 'n1 SET k B'],
      /to "A", and proposes "B" as the key's next version/,
    ],
    ['a new time to live', ['n1 SET k A', 'n2 EXPIRE k 9'], /a change that is not\s+shown/],
    ['a collection of the same size', ['n1 RPUSH k a', 'n2 LSET k 0 b'], /a change that is not\s+shown/],
    ['an empty string', ['n1 SET k ', 'n2 GET k'], /must adopt "": .*\n.*accept "" \(read\)/],
  ])('%s', (_, lines, expected) => {
    expect(
      watched()
        .run(...lines)
        .drawn(),
    ).toMatch(expected);
  });

  it('a read that finds its key expired', () => {
    const cluster = watched().run('n1 SET k A PX 5');
    cluster.nowMs = 10;
    expect(cluster.run('n2 GET k').drawn()).toMatch(
      /accept deletion \(read\).*\n.*finds that "A" has expired/,
    );
  });

  it('as far as facts without their optional fields show it', () => {
    const cluster = watched();
    cluster.lacksOptionalFields = true;
    const text = cluster.run('n1 SET k A', 'n1 GET k', 'n2 DEL k', 'n3 SET k 5').drawn();
    expect(text).toMatch(/no prepare is needed.*accept deletion.*must adopt the deletion/s);
  });
});

it('calls a value chosen that a majority had accepted before the table was opened', () => {
  const cluster = new Watched().run('n1 SET k A');
  for (const id of NODES) cluster.restart(id);
  const text = cluster
    .watch(...NODES)
    .run('n2 GET k')
    .drawn();
  expect(text).toMatch(/^1\.n1 .*accept "A" .*chosen$/m);
  expect(text).toContain('n2 must adopt "A": the promises show that it was chosen in 1.n1');
});

/** The words that say where a ballot comes from, and the notes between the title and the names of the columns. */
const ORIGINS = /also promised \S+|all ballots below \S+|(?<=--\n).*?(?=^BALLOT )/gms;
const ballotsIn = (text: string): readonly string[] => text.match(/\b\d+\.n\d\b/g) ?? [];

/** The faults of a screen that shows `text` below what the acceptors hold. */
function faultsIn(text: string, [table]: BallotTables): readonly string[] {
  const sentences = text.replaceAll(/\n {4}/g, ' ');
  const rows = [...sentences.matchAll(/^(\d+\.n\d) .*$/gm)];
  const known = [
    ...rows.map(([, ballot]) => ballot),
    ...ballotsIn(sentences.match(ORIGINS)?.join(' ') ?? ''),
  ];
  const held = Object.values(table?.acceptors ?? {}).map(
    ({ accepted, promised }) => `${accepted} ${promised}`,
  );
  const unknown = ballotsIn(`${sentences} ${held.join(' ')}`).filter((ballot) => !known.includes(ballot));
  const doubted = rows.filter(
    ([row, ballot]) =>
      row.endsWith('chosen') && sentences.includes(`in ${ballot}, so it may already be chosen`),
  );
  const counters = rows.map(([row]) => Number.parseInt(row, 10));
  const hasJump = counters.some(
    (counter, at) => at > 0 && counter > Math.max(...counters.slice(0, at)) + 1000,
  );
  return [
    ...unknown.map((ballot) => `${ballot} has neither a row nor a reason`),
    ...doubted.map(([, ballot]) => `${ballot} is chosen, and may be chosen`),
    ...(hasJump && !sentences.includes('ballots skip ahead') ? ['a jump has no reason'] : []),
  ];
}

it('gives every ballot that it mentions a row or a reason, in random runs', () => {
  const random = new Random(TEST_SEED, 'ballots');
  for (let run = 0; run < 10; run += 1) {
    const cluster = new Watched();
    cluster.lacksOptionalFields = random.chance(0.2);
    const opensAt = random.integer(0, 6);
    for (let step = 0; step < 25; step += 1) {
      if (step === opensAt) cluster.watch(...NODES);
      const node = random.pick(NODES);
      if (random.chance(0.3)) cluster.cutOff = random.pick([null, ...NODES]);
      if (random.chance(0.1)) cluster.restart(node).watch(...(step < opensAt ? [] : [node]));
      cluster.run(`${node} ${random.pick(['SET k A', 'SET k B NX', 'GET k', 'DEL k', 'APPEND k C'])}`);
      cluster.network.ticks(random.integer(0, 4));
      const text = cluster.drawn(random.pick([11, 14, 60]), random.pick([80, 160]));
      const faults = faultsIn(text, cluster.tables);
      if (faults.length > 0) expect.fail(`run ${run}, step ${step}: ${faults.join(', ')}\n${text}`);
    }
  }
});
