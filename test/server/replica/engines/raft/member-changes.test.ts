/** How a node answers clients that change the members. The core is real; the test plays the other nodes. */
import { expect, it } from 'vitest';
import { ErrorReply, OK, type Reply } from '../../../../../src/base/resp/reply.js';
import { type MemberChange, NO_CHANGE } from '../../../../../src/protocols/consensus/member-change.js';
import { EntryKind, LogEntry } from '../../../../../src/protocols/consensus/types.js';
import type { RaftCore } from '../../../../../src/protocols/raft/core.js';
import { StepFeed } from '../../../../../src/server/replica/contract/step-feed.js';
import { MemberChanges } from '../../../../../src/server/replica/engines/raft/member-changes.js';
import { append, appended, ask, makeLeader, settle, start } from '../../../../protocols/raft/single.js';

const TIMEOUT_MS = 1000;
const removeThird: MemberChange = { ...NO_CHANGE, remove: ['n3'] };

interface Rig {
  readonly core: RaftCore;
  readonly changes: MemberChanges;
  readonly answers: Reply[];
  begin(change: MemberChange): void;
  /** Lets n2 acknowledge everything, and applies what is committed. */
  acknowledge(): void;
  /** Applies what is committed. */
  apply(): void;
  wait(ms: number): void;
}

function leaderOfThree(): Rig {
  let nowMs = 0;
  const core = start();
  const host = { nowMs: () => nowMs, steps: new StepFeed('n1', () => nowMs) };
  const changes = new MemberChanges(core, host, TIMEOUT_MS);
  const answers: Reply[] = [];
  makeLeader(core);
  const apply = (): void => {
    for (const { committed } of settle(core).effects) {
      for (const entry of committed) {
        if (entry.kind === EntryKind.Noop) changes.termBegan(entry.term);
        if (entry.kind === EntryKind.Configuration) changes.applied(entry);
      }
    }
  };
  const acknowledge = (): void => {
    core.step(appended('n2', core.term, core.lastLogIndex));
    apply();
  };
  acknowledge();
  return {
    core,
    answers,
    begin: (change) => {
      changes.begin(change, (reply) => answers.push(reply));
      apply();
    },
    acknowledge,
    apply,
    changes,
    wait: (ms) => {
      nowMs += ms;
      changes.tick();
    },
  };
}

const texts = (answers: readonly Reply[]): string[] =>
  answers.map((reply) => (reply instanceof ErrorReply ? reply.message : ''));

it('answers once the last step is committed', () => {
  const rig = leaderOfThree();
  rig.begin(removeThird);
  rig.acknowledge();
  expect(rig.answers).toEqual([]);
  rig.acknowledge();
  expect(rig.answers).toEqual([OK]);
});

it('says why a change is refused, and whether to try again', () => {
  const rig = leaderOfThree();
  rig.begin({ ...NO_CHANGE, remove: ['n9'] });
  rig.begin(removeThird);
  rig.begin({ ...NO_CHANGE, demote: ['n2'] });
  expect(texts(rig.answers)).toEqual([
    'ERR n9 is not a member; the members are n1, n2, n3; nothing was changed',
    'TRYAGAIN another change is in progress: n3 leaving; nothing was changed',
  ]);
});

/** A later leader replaces the change by `entries`, from index 2 on. */
function overwrite({ core, apply }: Rig, entries: readonly LogEntry[], leaderCommit: number): void {
  const term = core.term + 1;
  core.step(append('n2', term, { prevLogIndex: 1, prevLogTerm: 1, entries, leaderCommit }));
  apply();
}

it('reports that nothing changed only once an entry of a later leader is committed', () => {
  const rig = leaderOfThree();
  rig.begin(removeThird);
  const noop = new LogEntry(2, 2, EntryKind.Noop, new Uint8Array(0));
  // n3 may still have the entry, win the next election, and commit it.
  overwrite(rig, [noop], 1);
  expect(rig.answers).toEqual([]);
  rig.core.step(append('n2', 2, { prevLogIndex: 2, prevLogTerm: 2, leaderCommit: 2 }));
  rig.apply();
  expect(texts(rig.answers)).toEqual([
    'TRYAGAIN the leader changed before the members did; nothing was changed',
  ]);
});

it('does not report a change as not done because the first entry of its own term is applied late', () => {
  const rig = leaderOfThree();
  rig.begin(removeThird);
  rig.changes.termBegan(rig.core.term);
  expect(rig.answers).toEqual([]);
});

it('does not take the configuration of a snapshot for the requested one', () => {
  const rig = leaderOfThree();
  rig.begin(removeThird);
  rig.changes.covered(2);
  expect(texts(rig.answers)).toEqual([
    'UNKNOWNOUTCOME this node has since caught up from a snapshot; the members may or may not have changed',
  ]);
});

it('confirms a change that was completed within a snapshot', () => {
  const rig = leaderOfThree();
  rig.begin(removeThird);
  rig.core.step(appended('n2', 1, 2));
  rig.apply();
  expect(rig.answers).toEqual([]);
  rig.core.step(appended('n2', 1, 3));
  rig.changes.covered(3);
  expect(rig.answers).toEqual([OK]);
});

it('reports an unknown outcome if no majority confirms the change in time', () => {
  const rig = leaderOfThree();
  rig.begin(removeThird);
  rig.wait(TIMEOUT_MS - 1);
  expect(rig.answers).toEqual([]);
  rig.wait(1);
  expect(texts(rig.answers)).toEqual([
    'UNKNOWNOUTCOME no majority confirmed the change within 1000 ms; it may still be completed',
  ]);
});

it('names the leader if this node is not it', () => {
  const core = start();
  ask(core, append('n2', 1));
  const host = { nowMs: () => 0, steps: new StepFeed('n1', () => 0) };
  const changes = new MemberChanges(core, host, TIMEOUT_MS);
  const answers: Reply[] = [];
  changes.begin(removeThird, (reply) => answers.push(reply));
  expect(texts(answers)).toEqual(['TRYAGAIN this node is not the leader; the leader is n2']);
});
