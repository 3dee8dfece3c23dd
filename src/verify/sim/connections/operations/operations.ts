/** The operations on the data that a plan can name. Each runs in a process of its own, so they may overlap. */

import { PAST_FOLDER } from '../../../../contracts/past/past.js';
import type { PlannedOperation } from '../../plan.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { keepsPast } from './kept-past.js';
import { askQuestions } from './questions.js';
import { rewind, rewindWithInterruptions } from './rewinds.js';
import { Site } from './site.js';
import { checkPastIsKept, snapshot } from './snapshots.js';
import { Terminal } from './terminal.js';

const OF_THE_PAST: Readonly<Record<string, (site: Site, terminal: Terminal) => Promise<void>>> = {
  questions: askQuestions,
  rewind,
  'interrupted rewind': rewindWithInterruptions,
  'damage to the past': damagePast,
};

export const OPERATION_NAMES: readonly string[] = ['snapshot', ...Object.keys(OF_THE_PAST)];

export function startOperations(world: ClientWorld): readonly Client[] {
  const { operations } = world.connections;
  if (operations === undefined) return [];
  const site = keepsPast(world.plan) ? new Site(world) : null;
  return [new Operator(world, site, operations), ...(site === null ? [] : [site.writer])];
}

class Operator implements Client {
  readonly name = 'operator';
  private readonly running = new Set<Terminal>();

  constructor(
    private readonly world: ClientWorld,
    private readonly site: Site | null,
    operations: readonly PlannedOperation[],
  ) {
    const { queue } = world;
    // The name seeds its choices, and so does not depend on the operations that shrinking removes.
    for (const { atMs, name } of operations)
      queue.at(Math.max(atMs, queue.nowMs), () => this.begin(name, `o${Math.round(atMs)}`));
  }

  get isIdle(): boolean {
    return this.running.size === 0;
  }

  async judge(): Promise<void> {
    const { site } = this;
    if (site === null) return;
    await this.inTerminal(this.name, async (terminal) => {
      await askQuestions(site, terminal);
      await checkPastIsKept(site, terminal);
      for (const check of site.lastChecks) await check();
    });
  }

  end(): void {
    for (const { program } of this.running) program.end();
  }

  private begin(operation: string, name: string): void {
    const { site, world } = this;
    if (world.isEnding()) return;
    const rivals = site !== null && operation !== 'questions' ? site.rivals : { begun: 0, running: 0 };
    rivals.begun += 1;
    rivals.running += 1;
    void this.inTerminal(name, async (terminal) => {
      if (operation === 'snapshot') await snapshot(site, terminal);
      else if (site !== null) await OF_THE_PAST[operation]?.(site, terminal);
      rivals.running -= 1;
    });
  }

  /** Never rejects. */
  private async inTerminal(name: string, work: (terminal: Terminal) => Promise<void>): Promise<void> {
    const terminal = new Terminal(this.world, name);
    this.running.add(terminal);
    await work(terminal).catch(terminal.program.failed);
    terminal.program.end();
    this.running.delete(terminal);
  }
}

/** Changes a byte in files that only the past needs, or deletes them. No answer may become wrong, and no node may stop. */
async function damagePast(site: Site, terminal: Terminal): Promise<void> {
  const random = site.world.random.of(terminal.name);
  site.mayLackFiles = true;
  const ending = random.pick(['.wal', '.snapshot', '']);
  for (const { disk, id } of random.sample(site.world.nodes, random.pick([1, site.world.nodes.length]))) {
    for (const [path, { current }] of [...disk.names]) {
      if (!path.startsWith(`/${id}/${PAST_FOLDER}/`) || !path.endsWith(ending) || random.chance(0.2))
        continue;
      const damaged = Uint8Array.from(current);
      const at = random.integer(0, Math.min(damaged.length, random.pick([60, 2000])));
      damaged[at] = 0xff ^ (damaged[at] ?? 0);
      if (random.chance(0.2)) disk.delete(path);
      else disk.put(path, damaged);
    }
  }
  await askQuestions(site, terminal);
}
