/** Leads to a busy overview: transfers leadership, then kills the leader, during continuous writes. */
import type { PseudoTerminal } from '../ui/terminal/pseudo-terminal.js';

export async function showOverview(terminal: PseudoTerminal): Promise<void> {
  const first = await leaderShown(terminal);
  terminal.send('W');
  await moreCommits(terminal, 25);
  const second = first === 'n2' ? 'n3' : 'n2';
  await choose(terminal, second);
  terminal.send('L');
  await terminal.waitFor(`★ ${second} leads`);
  await moreCommits(terminal, 20);
  terminal.send('K');
  await terminal.waitFor(new RegExp(`★ (?!${second})n\\d leads in term \\d+ \\(\\d+ ms`));
  await moreCommits(terminal, 30);
}

async function leaderShown(terminal: PseudoTerminal): Promise<string> {
  const header = /★ (n\d) leads/;
  return header.exec(await terminal.waitFor(header))?.[1] ?? '';
}

/** Selects a node. */
async function choose(terminal: PseudoTerminal, node: string): Promise<void> {
  const isMarked = (): boolean => new RegExp(`^▸ ${node} `, 'm').test(terminal.screen);
  for (let steps = 0; steps < 3 && !isMarked(); steps += 1) {
    const before = /^▸ (n\d)/m.exec(terminal.screen)?.[1];
    terminal.press('down');
    await terminal.until(() => /^▸ (n\d)/m.exec(terminal.screen)?.[1] !== before, 'the next node');
  }
}

function committed(terminal: PseudoTerminal): number {
  return Number(/commit ([\d,]+)/.exec(terminal.screen)?.[1]?.replaceAll(',', '') ?? 0);
}

async function moreCommits(terminal: PseudoTerminal, count: number): Promise<void> {
  const wanted = committed(terminal) + count;
  await terminal.until(() => committed(terminal) >= wanted, `${wanted} commits`);
}
