/** The guided tour of a Paxos cluster: chosen operations and nodes that go down complete its steps. */
import { describe, expect, it } from 'vitest';
import type { Observation } from '../../../../../src/ui/dashboard/model/observation.js';
import { commandsFor, keysFor } from '../../../../../src/ui/learn/demo/instructions.js';
import { GuidedDuel } from '../../../../../src/ui/learn/demo/stories/duel.js';
import { PAXOS_STORY, type PaxosProgress } from '../../../../../src/ui/learn/demo/stories/paxos.js';
import { storyOf } from '../../../../../src/ui/learn/demo/stories/story-of.js';
import { captionOf, progressAfter, Tour } from '../../../../../src/ui/learn/demo/tour.js';
import { paxosReport, paxosStateAfter, reported } from '../../../dashboard/cluster.js';
import { Desk } from '../../../dashboard/hand-fed-source.js';
import { Shown } from '../../../dashboard/view/shown.js';

const KEYS = keysFor('Up/Down');

function chose(node: string, chosen: number): Observation {
  return reported(node, paxosReport({ chosen }));
}

const NOTHING_CHOSEN = ['n1', 'n2', 'n3'].map((id) => chose(id, 0));

const STORY = [
  ['write', NOTHING_CHOSEN],
  ['kill', [chose('n2', 1)]],
  ['write without it', [reported('n2', null, 'crashed')]],
  ['start', [chose('n1', 1)]],
  ['write again', [reported('n2', paxosReport({ chosen: 0, conflicts: 0, uptimeMs: 10 }))]],
  ['done', [chose('n3', 1)]],
] as const satisfies readonly (readonly [string, readonly Observation[]])[];

function progressAt(step: string): PaxosProgress {
  let progress = PAXOS_STORY.start;
  const seen: Observation[] = [];
  for (const [name, observations] of STORY) {
    seen.push(...observations);
    progress = progressAfter(PAXOS_STORY, progress, paxosStateAfter(...seen));
    expect(progress.step).toBe(name);
    if (name === step) return progress;
  }
  return progress;
}

describe('the steps', () => {
  it('complete in order, and the proposer is the node to kill', () => {
    expect(progressAt('kill').proposer).toBe('n2');
    expect(progressAt('start').proposer).toBe('n2');
  });

  it('do not complete when the same state is seen again', () => {
    const state = paxosStateAfter(...NOTHING_CHOSEN, chose('n2', 1), reported('n2', null, 'crashed'));
    expect(progressAfter(PAXOS_STORY, progressAt('write without it'), state).step).toBe('write without it');
  });

  it('complete by a write that was faster than the first report of its node', () => {
    const state = paxosStateAfter(chose('n1', 1));
    expect(progressAfter(PAXOS_STORY, PAXOS_STORY.start, state)).toMatchObject({
      step: 'kill',
      proposer: 'n1',
    });
  });

  it('are skipped if a node is killed before the first write', () => {
    const state = paxosStateAfter(...NOTHING_CHOSEN, reported('n3', null, 'stopped'));
    expect(progressAfter(PAXOS_STORY, progressAt('write'), state)).toMatchObject({
      step: 'write without it',
      proposer: 'n3',
    });
  });
});

describe('the duel', () => {
  it('takes a key for each move, starts again after a failure, and then lets the tour go on', async () => {
    const desk = new Desk({ engine: 'paxos' });
    const failures = [null, new Error('No majority answered.')];
    const duel = new GuidedDuel(desk.store, async (move) => {
      const failure = failures.shift();
      if (failure) throw failure;
      return { ...move, refused: null, adopted: null, next: null, ballot: '7.n1', value: 'A' };
    });
    const caption = new Tour(desk.store, storyOf({ engine: 'paxos', tempo: 'slow' }, duel), KEYS);
    const shown = await Shown.open(desk, { caption, columns: 80 });
    const expectAfter = async (key: string, text: string): Promise<void> => {
      await shown.type(key);
      await expect.poll(() => shown.text).toContain(text);
    };
    await desk.feed(...NOTHING_CHOSEN, chose('n1', 1), reported('n2', null, 'crashed'));
    await expectAfter('n', 'That failed: The duel needs n2');
    expect(shown.text).toContain('n2 is down. Select n2');
    await desk.feed(chose('n2', 0));
    await expectAfter(
      'n',
      '2 of 7: The duel, move 1 of 3: SET duel A at n1.\n"A" was chosen with ballot 7.n1.',
    );
    expect(shown.text).not.toContain('That failed');
    await expectAfter('n', 'That failed: No majority answered.');
    expect(shown.text).toContain('Press n: n1 runs SET duel A while n3 is cut off.');
    for (const move of [1, 2, 3]) await expectAfter('n', `move ${move} of 3`);
    await expectAfter('n', '3 of 7: ');
  });
});

describe('the text', () => {
  it('fits 60 columns at every step, and never mentions an elected leader', () => {
    for (const [step] of STORY) {
      for (const instructions of [KEYS, commandsFor('demo')]) {
        const lines = captionOf(
          PAXOS_STORY,
          progressAt(step),
          paxosStateAfter(...NOTHING_CHOSEN),
          instructions,
        );
        for (const line of lines) expect(line.length).toBeLessThanOrEqual(60);
        expect(lines.join('\n')).not.toMatch(/the leader|term \d/);
      }
    }
  });

  it('asks to start a node if there is no quorum', () => {
    const crashes = ['n1', 'n2'].map((id) => reported(id, null, 'crashed'));
    const state = paxosStateAfter(...NOTHING_CHOSEN, ...crashes);
    expect(captionOf(PAXOS_STORY, progressAt('write without it'), state, KEYS)[1]).toMatch(
      /^No quorum\. Select n1/,
    );
  });

  it('appears at the top of the dashboard, and follows the cluster', async () => {
    const desk = new Desk({ engine: 'paxos' });
    const shown = await Shown.open(desk, { caption: new Tour(desk.store, PAXOS_STORY, KEYS), columns: 80 });
    await desk.feed(...NOTHING_CHOSEN);
    await expect.poll(() => shown.text).toContain('1 of 6: Three nodes, no leader.');
    await desk.feed(chose('n1', 2));
    await expect.poll(() => shown.text).toContain('2 of 6: n1 proposed');
  });
});
