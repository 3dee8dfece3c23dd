/** The step `propose`, and the invariant that only one value is chosen. */
import { describe, expect, it } from 'vitest';
import { Notes } from '../../../../src/verify/sim/scenario/cluster/notes.js';
import { SingleDecree } from '../../../../src/verify/sim/scenario/cluster/single-decree.js';
import { isProblem } from '../../../../src/verify/sim/scenario/frame.js';
import { parseScenario } from '../../../../src/verify/sim/scenario/language/parse-scenario.js';
import { playScenario } from '../../../../src/verify/sim/scenario/play-scenario.js';

const ONE_VALUE = 'only one value is chosen';

async function notesOf(steps: string, bug: string | null = null) {
  const scenario = parseScenario(`engine paxos; ${steps}`.replaceAll('; ', '\n'), 'file');
  const { frames, stop } = await playScenario(scenario, bug);
  expect(stop).toBeNull();
  return frames.flatMap(({ notes }) => notes);
}

describe('competing proposals', () => {
  // These bugs need particular steps. The remaining ones need a deletion, an increment, a damaged disk or a request that times out.
  it.each(
    Object.entries({
      'ballots-reused-after-restart':
        'partition n2; propose k A --at n3; settle prepare,promise; restart n1; partition n3; propose k B --at n1; settle; partition n1; settle',
      'new-voters-lack-values':
        'propose k A; settle; add n4; settle; promote n4 --remove n1,n2,n3; settle; propose k B --at n4; settle',
      'old-majority-chooses':
        'nodes 1; add n2; settle; promote n2 --remove n1; deliver; deliver; partition n1; propose k A --at n1; heal; settle; propose k B --at n2; settle',
      'promise-not-persisted':
        'partition n3; propose k A --at n1; settle prepare,promise; partition n1; propose k B --at n3; settle prepare,promise; restart n2; partition n3; settle; partition n1; settle',
      'read-skips-accept':
        'partition n3; propose k A --at n1; settle prepare,promise; drop all; propose k B --at n2; settle prepare,promise; partition n1; propose k C --at n3; settle',
      'stale-promise-counted':
        'propose k A --at n1; deliver n1 n2; partition n1; propose k B --at n3; settle; heal; deliver n1 n3; deliver n3 n1 rejected; timeout n1; deliver n2 n1 promise; settle',
    }),
  )('end with two values only with the bug %s', async (bug, steps) => {
    expect((await notesOf(steps)).filter(isProblem)).toEqual([]);
    expect((await notesOf(steps, bug)).map(({ invariant }) => invariant)).toContain(ONE_VALUE);
  });
});

describe('propose', () => {
  it.each([
    [
      'a value that put has replaced',
      'propose k A; settle; put k B; settle; propose k C; settle; expect reply B',
    ],
    ['its own value after a read of nothing', 'get k; settle; propose k A; settle; expect reply A'],
    [
      'the value in one settle, although it is rejected first',
      'partition n1; propose k A --at n3; settle; partition n3; propose k B --at n1; settle; expect reply A',
    ],
    ['an empty value', 'propose k ""; settle; propose k B; settle; expect reply ""'],
    ['a long value', `propose k ${'ä'.repeat(512)}; settle; expect reply ${'ä'.repeat(512)}`],
    ['a value for each key', 'nodes 1; propose k A; propose l B; expect reply B'],
  ])('learns %s', async (_, steps) => {
    expect((await notesOf(steps)).filter(isProblem)).toEqual([]);
  });

  it('says which ballot and which value have lost', async () => {
    const texts = (await notesOf('propose k A --at n1; propose k B --at n3; settle')).map(({ text }) => text);
    expect(texts).toContain('n1 abandoned the ballot 1.n1: its accept was rejected, because 1.n3 is higher');
    expect(texts).toContain('propose k A at n1: B was chosen instead');
  });

  it.each([
    'settle',
    'timeout n1; settle prepare,rejected; timeout n1; settle prepare,promise,accept,accepted',
  ])('waits out the backoff after a long round: %s', async (ending) => {
    const notes = await notesOf(
      `partition n1; propose k A --at n1; propose k B --at n3; settle; kill n2,n3; timeout n1; timeout n1; start all; heal; ${ending}`,
    );
    const texts = notes.map(({ text }) => text);
    expect(texts).toContain('propose k A at n1: B was chosen instead');
    expect(texts).toContain('n1 had no running node left to ask');
  });

  it('expects only the promise for the key itself after a restart', async () => {
    const notes = await notesOf('propose k A --at n1; deliver n1 n2; restart n2; expect promised n2 k none');
    expect(notes.filter(isProblem)).toEqual([]);
  });

  it('is refused under Raft', () => {
    expect(() => parseScenario('propose k A', 'file')).toThrow('needs the engine paxos');
  });

  it('reports a chosen value that nobody has proposed', () => {
    const notes = new Notes();
    const decree = new SingleDecree(notes);
    decree.written('k', 'A');
    decree.chosen('k', 'B', 'ballot 1.n1');
    expect(notes.take()).toMatchObject([{ invariant: 'only a proposed value is chosen' }]);
  });
});
