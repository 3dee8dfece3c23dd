/** Leads to a grid of shards that have all found a new leader after a node was killed, during continuous writes. */
import type { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';

export async function showGrid(terminal: PseudoTerminal): Promise<void> {
  await terminal.waitFor(/ (\d+)\/\1 shards serving +nodes 5\/5/);
  terminal.send('W');
  await terminal.waitFor(/commits \d{3}/);
  terminal.press('down', 'down', 'right');
  await terminal.waitFor(/^▸ +2 /m);
  terminal.send('K');
  await terminal.waitFor(/ (\d+)\/\1 shards serving +nodes 4\/5 +commits [3-9]\d\d/);
}
