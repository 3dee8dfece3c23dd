/** Saves the pictures of the manual, each from a real run. `npm run screenshot -- NAME...` takes only those. */
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';
import { animationOf, type Frame } from './animation.js';
import { filmFailover, filmMessages } from './film-failover.js';
import { showGrid } from './show-grid.js';
import { showOverview } from './show-overview.js';
import { onStage, type Stage } from './stage.js';
import { svgOf } from './svg.js';

interface Picture extends Stage {
  /** For screen readers. */
  readonly description: string;
  /** Returns the cells of a still picture, or the frames of a film. */
  take(terminal: PseudoTerminal): Promise<{ cells: Frame['cells'] } | readonly Frame[]>;
}

const still = (prepare: (terminal: PseudoTerminal) => Promise<unknown>): Picture['take'] =>
  async function take(terminal) {
    await prepare(terminal);
    while (terminal.isDrawing) await terminal.until(() => !terminal.isDrawing, 'the end of a frame');
    return { cells: terminal.cells };
  };

const PICTURES: Readonly<Record<string, Picture>> = {
  failover: {
    description:
      'The conclave dashboard shows the leader, the term, the commit index and the logs of three nodes, above a prompt. The user puts a key and kills the leader. Another node is elected. The user gets the key, which is still there, and looks it up on the ring.',
    command: ['dash'],
    up: [],
    columns: 100,
    // The prompt needs this many rows to keep all four commands in sight.
    rows: 38,
    take: filmFailover,
  },
  dashboard: {
    description:
      'The conclave dashboard: three nodes with their roles, terms and commit indexes; their logs, entry by entry; the links between them; and a timeline in which the leader is killed and a new one is elected while writes continue.',
    command: ['dash'],
    up: [],
    columns: 112,
    rows: 30,
    take: still(showOverview),
  },
  shards: {
    description:
      'The conclave dashboard of a cluster with shards: a row for each of twelve shards with its leader, term and commit index, and a column for each of five nodes. One node was killed, and its shards have elected new leaders.',
    command: ['dash'],
    up: ['--nodes', '5', '--shards', '12'],
    columns: 100,
    rows: 27,
    take: still(showGrid),
  },
  messages: {
    description:
      'Three nodes as circles, with messages that move between them as arrows. The leader is killed, and the other two elect a new one.',
    command: ['dash'],
    up: ['--tempo', 'slow'],
    columns: 90,
    rows: 28,
    take: filmMessages,
  },
  play: {
    description:
      'A step of the scenario "election": n1 is a candidate, n2 has voted for it, and two messages are in flight.',
    command: ['play', 'election'],
    columns: 100,
    rows: 25,
    take: still(async (terminal) => {
      for (const step of [0, 1, 2]) {
        await terminal.waitFor(`PLAY ${step}/`);
        terminal.press('enter');
      }
      await terminal.waitFor('PLAY 3/');
    }),
  },
  paxos: {
    description:
      'A page of the tour on Paxos, with a table that has a row for each request and a column for each acceptor. n2 has refused the first ballot of n1, and has accepted blue from n3. With its second ballot, n1 learns of blue, and adopts it.',
    command: ['demo', '--engine', 'paxos'],
    columns: 80,
    rows: 28,
    take: still(async (terminal) => {
      for (let page = 1; !(await terminal.waitFor(`PAXOS ${page}/`)).includes('ANSWER  Blue'); page += 1)
        terminal.press('enter');
    }),
  },
  ring: {
    description:
      'A ring with one token for each of three nodes. Arrows lead clockwise from the key user:8 to its owner, n3.',
    command: ['ring', 'show', '--nodes', '3', '--virtual-nodes', '1', '--key', 'user:8'],
    columns: 90,
    rows: 30,
    take: still((terminal) => terminal.exited),
  },
  report: {
    description:
      'The report of a race. It names the line of the code, shows that both calls read the count before either writes it, and says that the count ends as 1 instead of 2.',
    command: ['explore', '--effects', 'stale-read', '--', 'node', 'examples/race/test.js'],
    columns: 90,
    rows: 60,
    async take(terminal) {
      await terminal.exited;
      // The rest of the report has the paths of temporary files.
      const [from, to] = [/^1\. race/, /Output:/].map((line) =>
        terminal.screen.split('\n').findIndex((shown) => line.test(shown)),
      );
      if (from === -1 || to === -1) throw new Error(`The report has no race:\n${terminal.screen}`);
      return { cells: terminal.cells.slice(from, to) };
    },
  },
};

const named = process.argv.slice(2);
for (const name of named.length > 0 ? named : Object.keys(PICTURES)) {
  const picture = PICTURES[name];
  if (picture === undefined) throw new Error(`The pictures are: ${Object.keys(PICTURES).join(', ')}`);
  const { description, take, ...stage } = picture;
  const taken = await onStage(stage, take);
  const caption = { title: `conclave ${stage.command.join(' ')}`, description };
  const svg = 'cells' in taken ? svgOf(taken.cells, caption) : animationOf(taken, caption);
  const path = fileURLToPath(new URL(`../../docs/${name}.svg`, import.meta.url));
  writeFileSync(path, svg);
  console.log(`wrote ${path} (${Math.ceil(svg.length / 1000)} kB)`);
}
process.exit(0);
