/** What the operations of a run share: the model, the writer, and what excuses a refusal of the past. */
import { hasCode } from '../../../../base/errors/user-error.js';
import type { Random } from '../../../../base/random/random.js';
import { isOperatingError } from '../../../../cluster/api/client-error.js';
import type { Past, PastOptions } from '../../../../cluster/api/past.js';
import type { Point } from '../../../../contracts/past/past.js';
import type { PastSource } from '../../../../contracts/past/service.js';
import { ViolationError } from '../../violation.js';
import type { ClientWorld } from '../clients/client.js';
import { KeyModel } from './key-model.js';
import { KeyWriter } from './key-writer.js';
import { openSimulatedPast, type PastSetting } from './simulated-past.js';
import type { Terminal } from './terminal.js';

export const WITHIN_REACH = 'the past stays within reach';
/** These cost no file. */
const HARMLESS_FAULTS =
  /^(stop|transfer|crash|pause|slow-node|clock-.*|.*partition|clogged-link|lost-connection)$/;

/** Throws `ViolationError` unless it holds. */
export function demand(holds: boolean, invariant: string, message: string): asserts holds {
  if (!holds) throw new ViolationError(invariant, message);
}

export class Site {
  readonly model: KeyModel;
  readonly writer: KeyWriter;
  readonly setting: PastSetting;
  /** Whether files of the past may have been lost or damaged. */
  mayLackFiles: boolean;
  /** The operations that may delete a pin: how many have begun, and how many are running. */
  readonly rivals = { begun: 0, running: 0 };
  readonly lastChecks: (() => Promise<void>)[] = [];
  /** The newest present that a command was told. */
  private present = 0;
  private readonly sources = new Map<Terminal, PastSource>();

  constructor(readonly world: ClientWorld) {
    const random = world.random.of('site');
    this.model = new KeyModel(world);
    this.writer = new KeyWriter(world);
    this.mayLackFiles = !world.plan.faults.every(({ name }) => HARMLESS_FAULTS.test(name));
    const beginning = random.chance(0.15)
      ? ({ revision: random.integer(1, 60), after: 'restore' } as const)
      : undefined;
    this.setting = { hasHardLinks: random.chance(0.7), beginning };
  }

  get floor(): number {
    return this.setting.beginning?.revision ?? 0;
  }

  open(terminal: Terminal, options: PastOptions): Promise<Past> {
    let earlier = Math.max(this.present, this.model.between(0).at(-1)?.revision ?? 0);
    return openSimulatedPast(terminal, this.setting, options, (source) => {
      const { commitIndex } = source;
      demand(
        commitIndex >= earlier,
        'revisions never decrease',
        `${terminal.name} got the present ${commitIndex} after ${earlier}`,
      );
      earlier = commitIndex;
      this.present = Math.max(this.present, commitIndex);
      this.sources.set(terminal, source);
    });
  }

  /** Usually a recent point, often one at which the own keys have changed. Some are out of reach. */
  drawPoint(random: Random): Point {
    const entries = this.model.between(0).filter(({ state }) => state !== null);
    const entry = entries.at(-random.integer(1, Math.min(entries.length, random.pick([3, 20, 60, 1000]))));
    if (entry === undefined || random.chance(0.05))
      return random.pick([{ revision: 0 }, { timeMs: 1 }, { revision: 1e9 }]);
    if (random.chance(0.3)) return { timeMs: entry.timeMs + random.pick([-1, 0, 6, 120, 2000]) };
    return { revision: Math.max(0, entry.revision + random.pick([-1, 0, 0, 1])) };
  }

  /** Throws unless the error of a command about these points is one that users may get. */
  excuse(terminal: Terminal, error: unknown, points: readonly (Point | undefined)[]): void {
    if (!isOperatingError(error)) throw error;
    const message = `${terminal.name} was told about ${JSON.stringify(points)}: ${error.message}`;
    const source = this.sources.get(terminal);
    const node = this.world.nodes.find(({ id }) => source?.folders[0] === `/${id}`);
    // A node that has ended may have reported a commit that it never wrote.
    if (source === undefined || !node?.raft || this.mayLackFiles) return;
    demand(!hasCode(error, 'PAST_DAMAGED'), WITHIN_REACH, message);
    const oldest = Math.max(this.floor, node.raft.core.snapshotIndex);
    const isInLog = (point: Point | undefined): boolean =>
      point === undefined ||
      ('revision' in point && point.revision >= oldest && point.revision <= source.commitIndex);
    demand(
      !hasCode(error, 'OUT_OF_REACH') || oldest > source.commitIndex || !points.every(isInLog),
      WITHIN_REACH,
      message,
    );
  }
}
