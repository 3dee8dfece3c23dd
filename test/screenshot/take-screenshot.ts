/** Saves three pictures of the dashboard on real clusters: an animated failover, the overview, and the grid of shards. */
import { writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';
import { animationOf, type Frame } from './animation.js';
import { filmFailover } from './film-failover.js';
import { showGrid } from './show-grid.js';
import { showOverview } from './show-overview.js';
import { onStage } from './stage.js';
import { svgOf } from './svg.js';

const TITLE = 'conclave dash';
const FAILOVER =
  'The conclave dashboard shows the leader, the term, the commit index and the logs of three nodes, above a prompt. The user puts a key and kills the leader. Another node is elected. The user gets the key, which is still there, and looks it up on the ring.';
const OVERVIEW =
  'The conclave dashboard: three nodes with their roles, terms and commit indexes; their logs, entry by entry; the links between them; and a timeline in which the leader is killed and a new one is elected while writes continue.';
const GRID =
  'The conclave dashboard of a cluster with shards: a row for each of twelve shards with its leader, term and commit index, and a column for each of five nodes. One node was killed, and its shards have elected new leaders.';

async function wholeFrame(terminal: PseudoTerminal): Promise<Frame['cells']> {
  while (terminal.isDrawing) await terminal.until(() => !terminal.isDrawing, 'the end of a frame');
  return terminal.cells;
}

function save(name: string, svg: string): void {
  const path = fileURLToPath(new URL(`../../docs/${name}`, import.meta.url));
  writeFileSync(path, svg);
  console.log(`wrote ${path} (${Math.ceil(svg.length / 1000)} kB)`);
}

const cells = await onStage({ tempo: 'normal', columns: 112, rows: 30 }, async (terminal) => {
  await showOverview(terminal);
  return wholeFrame(terminal);
});
save('dashboard.svg', svgOf(cells, { title: TITLE, description: OVERVIEW }));

const flags = ['--nodes', '5', '--shards', '12'];
const grid = await onStage({ tempo: 'normal', flags, columns: 100, rows: 27 }, async (terminal) => {
  await showGrid(terminal);
  return wholeFrame(terminal);
});
save('shards.svg', svgOf(grid, { title: TITLE, description: GRID }));

// The prompt needs this many rows to keep all four commands in sight.
const film = await onStage({ tempo: 'normal', columns: 100, rows: 38 }, filmFailover);
save('failover.svg', animationOf(film, { title: TITLE, description: FAILOVER }));
process.exit(0);
