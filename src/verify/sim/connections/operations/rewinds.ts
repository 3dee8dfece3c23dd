/** Runs `conclave rewind` while the own keys are written, also with interruptions, and compares what it does with the model. */
import { InterruptedError, isAbort } from '../../../../base/errors/interrupted.js';
import { hasCode } from '../../../../base/errors/user-error.js';
import type { Random } from '../../../../base/random/random.js';
import { withPast } from '../../../../cluster/api/past.js';
import {
  hasWork,
  type RewindBackend,
  type Rewound,
  runRewind,
} from '../../../../cluster/transfer/in-place/run-rewind.js';
import type { Comparison, Point } from '../../../../contracts/past/past.js';
import { isAlone } from './kept-past.js';
import { differing, isInScope, nameOf, OWN_PREFIX, viewOf } from './key-states.js';
import { drawKey } from './key-writer.js';
import { demand, type Site, WITHIN_REACH } from './site.js';
import { Terminal, TIMEOUT_MS } from './terminal.js';

const EXACT = 'a rewind is exact';
const ONE_STEP = 'a rewind is one step';
const UNCHANGED = 'No key was changed.';
const HURRIED_WRITES = 6;
const LOOK_MS = 20;
/** Each is followed by a snapshot if the nodes take them often, so that together they push a point out of the log. */
const FILLINGS = 3;
const FILLING_BYTES = 40_000;

/** Ctrl-C or a kill, soon after the command has sent that subcommand of STAGE. */
interface Interruption {
  readonly at: string;
  readonly afterMs: number;
  readonly isKill: boolean;
}

/** The user may undo it at once, or repeat it, which only renews times to live. */
export async function rewind(site: Site, terminal: Terminal): Promise<void> {
  const random = site.world.random.of(terminal.name);
  const pattern = drawPattern(site, random);
  const point = site.drawPoint(random);
  const { undoRevision = null } = (await new Attempt(site, terminal, point, pattern).run()) ?? {};
  if (undoRevision === null) return;
  await new Attempt(site, terminal, random.pick([point, { revision: undoRevision }]), pattern).run();
}

/** Two rewinds are interrupted, and the log moves on. The pin of the second must keep its point within reach for another attempt. */
export async function rewindWithInterruptions(site: Site, terminal: Terminal): Promise<void> {
  const { rivals, world } = site;
  const random = world.random.of(terminal.name);
  const [point, pattern] = [site.drawPoint(random), drawPattern(site, random)];
  const begun = rivals.running === 1 ? rivals.begun : null;
  const interrupted = async (suffix: string, target: Point, at: string): Promise<Attempt> => {
    // After a kill, the nodes hold writes for longer than a calm cluster may.
    const isKill = !world.failsNoRequest && random.chance(0.4);
    const interruption = { at, afterMs: random.pick([0, 0, 1, 5]), isKill };
    const attempt = new Attempt(
      site,
      new Terminal(world, terminal.name + suffix),
      target,
      pattern,
      interruption,
    );
    await attempt.run();
    attempt.terminal.program.end();
    return attempt;
  };
  await interrupted('a', site.drawPoint(random), 'COMMIT');
  const first = await interrupted('b', point, random.pick(['BEGIN', 'PART']));
  const isReached = (): Promise<boolean | null> => {
    const options = { timeoutMs: TIMEOUT_MS };
    const revision = first.comparison?.since.revision ?? 0;
    return withPast({ past: () => site.open(terminal, options) }, options, (past) =>
      past.check({ revision }),
    ).then(
      () => true,
      (error: unknown) => {
        site.excuse(terminal, error, [{ revision }]);
        return hasCode(error, 'OUT_OF_REACH') ? false : null;
      },
    );
  };
  const isPinned = !first.isDone && first.id !== null && (await isReached()) === true;
  const keys = terminal.open({ nodes: null });
  for (let left = FILLINGS; left > 0 && !world.isEnding(); left -= 1) {
    await keys
      .send([
        'EVAL',
        "redis.call('SET', KEYS[1], ARGV[1]) redis.call('DEL', KEYS[1])",
        '1',
        `${OWN_PREFIX}filling`,
        'x'.repeat(FILLING_BYTES),
      ])
      .catch((error: unknown) => site.excuse(terminal, error, []));
    await terminal.sleep(100);
  }
  keys.close();
  const isLost = isPinned && (await isReached()) === false;
  demand(
    !isLost || site.mayLackFiles || begun !== rivals.begun,
    WITHIN_REACH,
    `${terminal.name} has lost the point of its failed rewind`,
  );
  if (random.chance(0.7))
    await new Attempt(site, terminal, point, random.chance(0.7) ? pattern : drawPattern(site, random)).run();
}

function drawPattern({ world }: Site, random: Random): string | undefined {
  if (isAlone(world.plan) && random.chance(0.7)) return undefined;
  return `${random.chance(0.7) ? OWN_PREFIX : drawKey(random)}*`;
}

class Attempt {
  /** That of its stage, once it has begun one. */
  id: string | null = null;
  isDone = false;
  /** The latest one. */
  comparison: Comparison | null = null;
  /** The present of the first comparison. */
  private base = 0;
  /** Of the rewind, as the cluster has answered it. */
  private revision = 0;
  private readonly abort = new AbortController();

  constructor(
    private readonly site: Site,
    readonly terminal: Terminal,
    private readonly point: Point,
    private readonly pattern: string | undefined,
    private readonly interruption: Interruption | null = null,
  ) {}

  /** Null if it has failed. */
  async run(): Promise<Rewound | null> {
    const { site, terminal } = this;
    if (site.world.isEnding()) return null;
    let isDenied = false;
    const rewound = await new Promise<Rewound | null>((resolve, reject) => {
      terminal.onCall = (words) => this.noteCall(words, () => resolve(null));
      this.start().then(resolve, reject);
    }).catch((error: unknown) => {
      if (!(error instanceof InterruptedError || isAbort(error))) site.excuse(terminal, error, [this.point]);
      isDenied = error instanceof Error && error.message.includes(UNCHANGED);
      return null;
    });
    terminal.onCall = () => undefined;
    this.isDone = rewound !== null;
    if (rewound !== null) await this.checkResult(rewound);
    // A request that was sent may take effect much later.
    site.lastChecks.push(async () => this.checkEntries(isDenied));
    return rewound;
  }

  private start(): Promise<Rewound> {
    const { abort, pattern, point, site, terminal } = this;
    const random = site.world.random.of(terminal.name);
    const backend: RewindBackend = {
      ...terminal.backend,
      markOperation: () => Promise.reject(new Error('a simulated cluster has no unfinished operations')),
      past: async (options) => {
        const past = await site.open(terminal, options);
        const compare: typeof past.compare = async (query) => {
          this.comparison = await past.compare(query);
          this.base ||= this.comparison.until.revision;
          if (random.chance(0.5)) site.writer.hurry(HURRIED_WRITES);
          return this.comparison;
        };
        return { ...past, compare };
      },
    };
    const confirm = random.chance(0.3) ? (): Promise<void> => terminal.sleep(random.pick([1, 300])) : null;
    if (pattern === undefined) void this.abortAtEnd();
    const request = { point, pattern, confirm, commandFor: String, onRemoval: (): void => {} };
    return runRewind(backend, request, { host: terminal.host, signal: abort.signal, timeoutMs: TIMEOUT_MS });
  }

  /** The last checks of a run write keys, which a rewind of all keys must not take back. */
  private async abortAtEnd(): Promise<void> {
    while (!this.site.world.isEnding()) await this.terminal.sleep(LOOK_MS);
    this.abort.abort();
  }

  private noteCall(
    [name, subcommand, id = '']: readonly string[],
    killed: () => void,
  ): ((reply: unknown) => void) | undefined {
    if (name !== 'STAGE' || subcommand === 'HOLD') return undefined;
    const { abort, interruption, terminal } = this;
    this.id = id;
    if (interruption !== null && subcommand === interruption.at)
      terminal.program.process.plan(interruption.afterMs, () => {
        if (!interruption.isKill) return abort.abort();
        terminal.program.end();
        killed();
      });
    return (reply) => {
      if (typeof reply === 'number' && (subcommand === 'COMMIT' || subcommand === 'CANCEL'))
        this.revision ||= reply;
    };
  }

  private async checkResult({ comparison, otherWrites, undoRevision }: Rewound): Promise<void> {
    const { base, pattern, site, terminal } = this;
    const { since, until } = comparison;
    if (!hasWork(comparison)) {
      await site.model.reach(until.revision);
      this.checkKeys(until.revision, until.timeMs, until.timeMs);
      return;
    }
    // A receipt may have told the command its revision in another form.
    const revision = this.revision || (undoRevision ?? -1) + 1;
    if (revision === 0) return;
    demand(
      revision > until.revision,
      'revisions never decrease',
      `${terminal.name} has rewound at revision ${revision}, after ${until.revision}`,
    );
    demand(
      (undoRevision ?? revision - 1) === revision - 1,
      EXACT,
      `${terminal.name} offers ${undoRevision} to undo revision ${revision}`,
    );
    await site.model.reach(revision);
    const timeMs = site.model.entryAt(revision)?.timeMs ?? since.timeMs;
    this.checkKeys(revision, 0, timeMs);
    const changes = site.model.between(base, revision - 1).flatMap((entry) => entry.changes);
    if (otherWrites === null || changes.some((change) => !('key' in change))) return;
    const written = new Set(
      changes.flatMap((change) =>
        'cause' in change && change.cause !== null && isInScope(change, { pattern }) ? nameOf(change) : [],
      ),
    );
    demand(
      otherWrites.count === written.size,
      EXACT,
      `${terminal.name} reports ${otherWrites.count} keys that others wrote, but they wrote ${written.size}`,
    );
  }

  /** The keys of `revision` that are alive at `aliveMs` must be those of the point, with the times to live that they had, counted from `nowMs`. */
  private checkKeys(revision: number, aliveMs: number, nowMs: number): void {
    const { comparison, pattern, site, terminal } = this;
    const { since } = comparison ?? { since: { revision: 0, timeMs: 0 } };
    const expected = viewOf(
      site.model.stateAt(since.revision),
      { pattern },
      since.timeMs,
      nowMs - since.timeMs,
    );
    const wrong = differing(viewOf(site.model.stateAt(revision), { pattern }, aliveMs), expected);
    demand(
      wrong.length === 0,
      EXACT,
      `after ${terminal.name}, revision ${revision} differs from ${since.revision} in ${wrong.join(', ')}`,
    );
  }

  private checkEntries(isDenied: boolean): void {
    const { id, pattern, site, terminal } = this;
    const entries = site.model.between(0).filter(({ rewind }) => id !== null && rewind === id);
    const said = `${terminal.name} has changed keys at revisions ${entries.map(({ revision }) => revision)}`;
    demand(
      entries.length <= (isDenied ? 0 : 1),
      ONE_STEP,
      isDenied ? `${said}, but was told that it had not` : said,
    );
    for (const { changes, revision, timeMs } of entries) {
      this.checkKeys(revision, 0, timeMs);
      const isWithin = changes.every(
        (change) => !('cause' in change) || change.cause === null || isInScope(change, { pattern }),
      );
      demand(isWithin, EXACT, `${said}, also outside ${pattern}`);
    }
  }
}
