/** Tests each invariant with a run that satisfies it and one that violates it. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { newConfiguration } from '../../../../../src/protocols/consensus/configuration.js';
import type { Role } from '../../../../../src/protocols/consensus/events.js';
import {
  type Configuration,
  EntryKind,
  LogEntry,
  type Term,
} from '../../../../../src/protocols/consensus/types.js';
import { RaftCore } from '../../../../../src/protocols/raft/core.js';
import type { RaftMessage } from '../../../../../src/protocols/raft/messages.js';
import { encodeCommand } from '../../../../../src/server/store/codec/command-codec.js';
import { simulate } from '../../../../../src/verify/sim/campaigns/simulate.js';
import type { Committed } from '../../../../../src/verify/sim/checkers/raft/invariant.js';
import { invariants } from '../../../../../src/verify/sim/checkers/raft/invariants.js';
import type { Observation } from '../../../../../src/verify/sim/checkers/raft/observation.js';
import { shardInvariants } from '../../../../../src/verify/sim/checkers/shards/shard-checker.js';
import { drawPlan } from '../../../../../src/verify/sim/driver/draw-plan.js';
import type { Sabotage } from '../../../../../src/verify/sim/world/replicas.js';

const VOTERS = ['n1', 'n2', 'n3'];

/** `removed`: the names of former members. */
function configuration(
  voters: readonly string[],
  outgoing: readonly string[] = [],
  removed: readonly string[] = [],
) {
  return { ...newConfiguration(voters), votersOutgoing: outgoing, removed };
}

/** The state of a node. `log` contains the terms of its entries, from index 1 on. */
interface Shape {
  readonly node?: string;
  readonly role?: Role;
  readonly term?: Term;
  readonly log?: readonly Term[];
  readonly commit?: number;
  /** The state before this step. If left out, this is the first observation of the process. */
  readonly before?: Omit<Shape, 'before' | 'node'>;
  readonly data?: string;
  readonly readsAlone?: boolean;
}

/** A core with only the fields that invariants read. */
function coreOf({ log = [], commit = 0, readsAlone }: Shape): RaftCore {
  const core = {
    firstLogIndex: 1,
    lastLogIndex: log.length,
    lastLogTerm: log.at(-1) ?? 0,
    lost: null,
    appliedIndex: commit,
    leaderWallMsUnderLease: readsAlone ? 1 : null,
    termAt: (index: number) => (index === 0 ? 0 : (log[index - 1] ?? null)),
  };
  return core as unknown as RaftCore;
}

function lookOf({
  role = 'follower',
  term = 1,
  log = [],
  commit = 0,
  readsAlone = false,
}: Shape): Observation['now'] {
  const lastLogTerm = log.at(-1) ?? 0;
  return {
    role,
    term,
    commitIndex: commit,
    appliedIndex: commit,
    lastLogIndex: log.length,
    lastLogTerm,
    readsAlone,
  };
}

function observationOf(shape: Shape): Observation {
  const { node = 'n1', log = [], before, data = 'a' } = shape;
  const old = before?.log ?? [];
  const differs = log.findIndex((term, place) => term !== old[place]);
  const from = differs === -1 ? log.length : differs;
  return {
    node,
    core: coreOf(shape),
    before: before === undefined ? null : lookOf(before),
    now: lookOf(shape),
    cutFrom: from < old.length ? from + 1 : null,
    appended: log
      .slice(from)
      .map((term, place) => new LogEntry(from + place + 1, term, EntryKind.Command, Buffer.from(data))),
  };
}

/** Checks one invariant on a run that is given step by step. */
class Run {
  readonly committed = new Map<number, Committed>();
  private readonly checker;

  constructor(name: string, inForce: Configuration = newConfiguration(VOTERS)) {
    const invariant = [...invariants, ...shardInvariants].find((each) => each.name === name);
    if (invariant === undefined) throw new Error(`unknown invariant ${name}`);
    this.checker = invariant.checker({ configurations: { at: () => inForce }, committed: this.committed });
  }

  reconfigured(before: Configuration, after: Configuration): this {
    this.checker.reconfigured?.({ node: 'n1', index: 1, before, after });
    return this;
  }

  stepped(shape: Shape): this {
    this.checker.stepped?.(observationOf(shape));
    return this;
  }

  lost(how: 'damaged' | 'dropped', node: string): this {
    this.checker[how]?.(node);
    return this;
  }

  sent(message: object, shape: Shape = {}): this {
    this.checker.sent?.({ groupId: 1, ...message } as RaftMessage, coreOf(shape));
    return this;
  }
}

const voteOf = (from: string, to: string, term: Term) => {
  return { type: 'requestVoteResponse', from, to, term, granted: true, preVote: false };
};
const acknowledged = (from: string, term: Term, matchIndex: number) => {
  return { type: 'appendEntriesResponse', from, to: 'n1', term, matchIndex };
};

/** By name: a run that satisfies the invariant, and steps that then violate it. */
const cases: Readonly<Record<string, { kept: (run: Run) => Run; broken: (run: Run) => Run }>> = {
  'election safety': {
    kept: (run) => run.stepped({ role: 'leader', term: 1 }).stepped({ node: 'n2', role: 'leader', term: 2 }),
    broken: (run) => run.stepped({ node: 'n3', role: 'leader', term: 2 }),
  },
  'leader append-only': {
    kept: (run) =>
      run
        .stepped({ role: 'leader', term: 2, log: [1, 2], before: { role: 'leader', term: 2, log: [1] } })
        .stepped({ term: 3, log: [3], before: { role: 'leader', term: 2, log: [1, 2] } }),
    broken: (run) =>
      run.stepped({ role: 'leader', term: 2, log: [1], before: { role: 'leader', term: 2, log: [1, 2] } }),
  },
  'log matching': {
    kept: (run) => run.stepped({ log: [1, 2] }).stepped({ node: 'n2', log: [1, 1, 2] }),
    broken: (run) => run.stepped({ node: 'n3', log: [1, 2], data: 'b' }),
  },
  'leader completeness': {
    kept: (run) => {
      run.committed.set(1, { term: 1, committedIn: 1 });
      return run.stepped({ role: 'leader', term: 2, log: [1] }).stepped({ role: 'leader', term: 1 });
    },
    broken: (run) => run.stepped({ node: 'n2', role: 'leader', term: 3, log: [] }),
  },
  'state machine safety': {
    kept: (run) => {
      run.committed.set(1, { term: 1, committedIn: 1 });
      return run.stepped({ log: [1], commit: 1 });
    },
    broken: (run) => run.stepped({ node: 'n2', log: [2], commit: 1 }),
  },
  'commit index and term never decrease': {
    kept: (run) => run.stepped({ term: 2, log: [1], commit: 1, before: { term: 1, log: [1] } }),
    broken: (run) => run.stepped({ term: 1, log: [1], before: { term: 2, log: [1] } }),
  },
  'one vote per term': {
    kept: (run) =>
      run
        .sent(voteOf('n1', 'n2', 1))
        .sent(voteOf('n1', 'n2', 1))
        .sent(voteOf('n1', 'n3', 2))
        .sent({ ...voteOf('n1', 'n2', 2), preVote: true }),
    broken: (run) => run.sent(voteOf('n1', 'n2', 2)),
  },
  'acknowledged entries are durable': {
    kept: (run) =>
      run
        .sent({ ...acknowledged('n2', 1, 2), to: 'n1' }, { log: [1, 1] })
        .stepped({ node: 'n2', log: [1, 1, 1] }),
    broken: (run) => run.stepped({ node: 'n2', log: [1] }),
  },
  'committed entries are on a majority': {
    kept: (run) =>
      run
        .sent(acknowledged('n2', 1, 1))
        .stepped({ role: 'leader', log: [1], commit: 1, before: { role: 'leader', log: [1] } }),
    broken: (run) =>
      run.stepped({
        role: 'leader',
        log: [1, 1],
        commit: 2,
        before: { role: 'leader', log: [1, 1], commit: 1 },
      }),
  },
  'committed entries are kept': {
    // Figure 8: n3 has an entry of term 2 that was never replicated, and the leader of term 3 replicates an
    // entry of term 1.
    kept: (run) =>
      run
        .stepped({ node: 'n2', log: [1, 3] })
        .stepped({ node: 'n3', log: [2] })
        .stepped({
          role: 'leader',
          term: 3,
          log: [1, 3],
          commit: 2,
          before: { role: 'leader', log: [1, 3] },
        }),
    broken: (run) =>
      run.stepped({ node: 'n2', log: [1] }).stepped({
        role: 'leader',
        term: 3,
        log: [1, 3],
        commit: 1,
        before: { role: 'leader', log: [1, 3] },
      }),
  },
  'configurations overlap': {
    kept: (run) =>
      run
        .reconfigured(configuration(VOTERS), configuration(['n4'], VOTERS))
        .reconfigured(configuration(['n4'], VOTERS), configuration(['n4']))
        .reconfigured(configuration(VOTERS), configuration([...VOTERS, 'n4'])),
    broken: (run) => run.reconfigured(configuration(VOTERS), configuration(['n3', 'n4', 'n5'])),
  },
  'removed nodes stay removed': {
    kept: (run) =>
      run.reconfigured(configuration(VOTERS, [], ['n0']), configuration(['n1', 'n2'], [], ['n0', 'n3'])),
    broken: (run) =>
      run.reconfigured(configuration(VOTERS, [], ['n0']), configuration([...VOTERS, 'n0'], [], ['n0'])),
  },
  'a proxy with a lease is current': {
    kept: (run) =>
      run.stepped({ node: 'p1', log: [1], commit: 1, readsAlone: true }).stepped({ log: [1, 1], commit: 1 }),
    broken: (run) => run.stepped({ log: [1, 1], commit: 2 }),
  },
};

describe('the invariant', () => {
  it.each(invariants.map(({ name }) => name))('%s accepts correct runs and detects violations', (name) => {
    expect(cases[name], 'Add the invariant to the cases in this file').toBeDefined();
    const { kept, broken } = cases[name] as (typeof cases)[string];
    expect(() => kept(new Run(name))).not.toThrow();
    expect(() => broken(kept(new Run(name)))).toThrow(expect.objectContaining({ invariant: name }));
  });

  it.each(invariants)('$name is documented', ({ name, promise }) => {
    const page = readFileSync(
      new URL('../../../../../docs/internals/invariants.md', import.meta.url),
      'utf8',
    );
    const row = page.split('\n').find((line) => line.startsWith(`| ${name} `));
    expect(row, 'Add the invariant to the table in docs/internals/invariants.md').toBeDefined();
    expect(row, name).toContain(promise);
  });
});

describe('while the members change', () => {
  const committing = { log: [1], role: 'leader' } as const;

  it.each([
    ['both majorities', ['n4', 'n1', 'n3'], ['n2', 'n4'], true],
    ['only the new one', ['n4', 'n1', 'n5'], ['n4', 'n5'], false],
    ['only the old one', ['n4', 'n1', 'n5'], ['n2', 'n3'], false],
  ])('a commit needs both majorities: %s', (_, incoming, acknowledging, isAllowed) => {
    const run = new Run('committed entries are on a majority', configuration(incoming, VOTERS));
    for (const id of acknowledging) run.sent(acknowledged(id, 1, 1));
    const commit = (): Run => run.stepped({ ...committing, commit: 1, before: committing });
    if (isAllowed) expect(commit).not.toThrow();
    else expect(commit).toThrow('n1 commits entry 1');
  });

  it('a leader that is no voter does not count', () => {
    const run = new Run('committed entries are on a majority', configuration(['n2', 'n3']));
    run.sent(acknowledged('n2', 1, 1));
    expect(() => run.stepped({ ...committing, commit: 1, before: committing })).toThrow('n1 commits entry 1');
  });

  it('a removed node must be listed as one', () => {
    const run = new Run('removed nodes stay removed');
    expect(() => run.reconfigured(configuration(VOTERS), configuration(['n1', 'n2']))).toThrow('n3');
  });
});

/** Simulates three nodes without faults, but with a changed core. */
async function violationWith(makeCore: Sabotage['makeCore']): Promise<string | undefined> {
  const plan = drawPlan(1, { nodeCount: 3, faults: [], durationMs: 3_000 });
  const sabotage = makeCore === undefined ? {} : { makeCore };
  return (await simulate(plan, { sabotage })).violation?.invariant;
}

describe('a simulation', () => {
  it('of a correct core has no violation', async () =>
    expect(await violationWith(undefined)).toBeUndefined());

  it('detects that no write succeeds', async () => {
    class NeverCampaigns extends RaftCore {
      override tick(): void {}
    }
    const makeCore =
      () =>
      (...args: ConstructorParameters<typeof RaftCore>) =>
        new NeverCampaigns(...args);
    expect(await violationWith(makeCore)).toBe('liveness');
  });

  it('detects that state machines differ', async () => {
    class AppliesSomethingElse extends RaftCore {
      override takeEffects(): ReturnType<RaftCore['takeEffects']> {
        const effects = super.takeEffects();
        if (this.id !== 'n3') return effects;
        const committed = effects.committed.map((entry) =>
          entry.kind === EntryKind.Command
            ? new LogEntry(entry.index, entry.term, entry.kind, encodeCommand({ kind: 'clock' }, 1))
            : entry,
        );
        return { ...effects, committed };
      }
    }
    const makeCore =
      () =>
      (...args: ConstructorParameters<typeof RaftCore>) =>
        new AppliesSomethingElse(...args);
    expect(['state machines agree', 'linearizability']).toContain(await violationWith(makeCore));
  });

  it('detects an internal error', async () => {
    class BreaksDown extends RaftCore {
      override tick(): void {
        throw new Error('no rule for this');
      }
    }
    const makeCore =
      () =>
      (...args: ConstructorParameters<typeof RaftCore>) =>
        new BreaksDown(...args);
    expect(await violationWith(makeCore)).toBe('no internal errors');
  });
});

describe('committed entries survive moves', () => {
  const NAME = 'committed entries survive moves';
  const committed = (inForce?: Configuration) =>
    new Run(NAME, inForce).stepped({ node: 'n2', log: [1] }).stepped({ log: [1], commit: 1 });

  it('needs a majority of the voters, also after a restart, unless a fault has destroyed their data', () => {
    expect(() => new Run(NAME).stepped({ log: [1], commit: 1 })).toThrow(/missing on n2, n3/);
    expect(() => committed().stepped({ node: 'n2' })).toThrow(/missing on n2, n3/);
    expect(() => committed().lost('damaged', 'n2').lost('dropped', 'n2')).not.toThrow();
  });

  it('lets a node delete its replica only once no committed configuration needs it', () => {
    expect(() => committed(configuration(['n1', 'n2'])).lost('dropped', 'n3')).not.toThrow();
    expect(() => committed(configuration(['n1', 'n2'], VOTERS)).lost('dropped', 'n3')).toThrow(
      /still a voter/,
    );
  });
});
