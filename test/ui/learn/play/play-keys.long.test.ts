/** `conclave play` as a viewer drives it: by keys, on the real replicas. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { type Line, widthOf } from '../../../../src/base/text/span.js';
import { PlayKeys } from '../../../../src/ui/learn/play/play-keys.js';
import { type Playing, PlaySession } from '../../../../src/ui/learn/play/play-session.js';
import { findScenario, shippedScenarios } from '../../../../src/ui/learn/play/scenario-files.js';
import { screenLines } from '../../../../src/ui/learn/play/screen-lines.js';
import { LEGENDS } from '../../../../src/ui/learn/play/transcript.js';
import { UNICODE } from '../../../../src/ui/terminal/glyphs.js';
import { emptyScenario } from '../../../../src/verify/sim/scenario/language/scenario.js';
import { playScenario } from '../../../../src/verify/sim/scenario/play-scenario.js';
import { TEST_SEED } from '../../../seed.js';
import { temporaryFolder, temporaryUserFolder } from '../../../temporary-folder.js';

const textOf = (lines: readonly Line[]): string =>
  lines.map((line) => line.map(({ text }) => text).join('')).join('\n');

async function open(
  named: ReturnType<typeof findScenario>,
  bug: string | null = null,
  size = { width: 80, height: 23 },
) {
  const session = new PlaySession([], bug);
  await session.open(named);
  const keys = new PlayKeys(session, () => {});
  const press = async (...names: string[]) => {
    for (const name of names) await keys.press(name);
  };
  const lines = () => screenLines(keys, { hasColours: false, glyphs: UNICODE }, size);
  return {
    session,
    keys,
    press,
    type: (key: string, text: string) => press(key, ...text, 'return'),
    playing: () => session.playing as Playing,
    lines,
    screen: () => textOf(lines()),
  };
}

describe('a viewer', () => {
  it('sees in the row of an acceptor that it is cut off', async () => {
    const { screen, type } = await open({ name: 'paxos', scenario: emptyScenario('paxos') });
    for (const step of ['propose k A', 'settle', 'partition n3']) await type(':', step);
    expect(screen().match(/(?<=^. )n\d(?= .*\(cut off\))/gm)).toEqual(['n3']);
    await type(':', 'partition n2');
    expect(screen().match(/(?<=^. )n\d(?= .*\(cut off\))/gm)).toEqual(['n2']);
  });

  it('saves in the home folder with ~', async () => {
    const home = temporaryUserFolder();
    const { press, type } = await open({ name: 'raft', scenario: emptyScenario('raft') });
    await press('t');
    await type('w', '~/steps');
    expect(readFileSync(join(home, 'steps'), 'utf8')).toContain('timeout n1');
  });

  it('splits a vote by hand, saves it, and overwrites no other file', async () => {
    const { press, screen, type } = await open({ name: 'raft', scenario: emptyScenario('raft') });
    await type(':', 'pre-vote off');
    await press('t', '2', 't', '3', 't', 's');
    await type(':', 'expect leader none');
    await press('q');
    expect(screen()).toContain('Your steps are not saved');
    const [taken, file] = ['taken.txt', 'split.txt'].map((name) => join(temporaryFolder(), name)) as [
      string,
      string,
    ];
    writeFileSync(taken, 'mine');
    await type('w', taken);
    expect(readFileSync(taken, 'utf8')).toBe('mine');
    await press('escape');
    await type('w', file);
    expect(existsSync(file)).toBe(true);
    const { frames } = await playScenario(findScenario(file).scenario, null);
    expect(frames.at(-1)?.nodes.map(({ raft }) => [raft?.term, raft?.votedFor])).toEqual([
      [1, 'n1'],
      [1, 'n2'],
      [1, 'n3'],
    ]);
  });

  it('leaves the script, which ends its explanations, and returns to it', async () => {
    const { playing, press, screen } = await open(findScenario('election'));
    await press('return', 'return', 'down', 'x');
    expect(playing().frames.at(-1)?.step).toBe('drop n1 n3 vote');
    expect(screen()).toContain('You have left the script');
    await press('r', 'r', 'return');
    expect(screen()).toContain('n2 has not voted in term 1');
  });

  it('is told why a key does nothing', async () => {
    const { playing, press, screen } = await open(findScenario('election'));
    await press('d');
    expect(screen()).toContain('No message is in flight');
    expect(playing().leftAt).toBeNull();
  });

  it('sees what each Paxos node has promised and accepted', async () => {
    const { press, screen } = await open(findScenario('paxos-adoption'));
    await press('return', 'return', 'return');
    expect(screen()).toMatch(/n2 +1\.n3 +nothing/);
    expect(screen()).toMatch(/n3 +1\.n3 +"red" in 1\.n3/);
    expect(screen()).toMatch(/1\.n3 +n3 +accept "red" +in flight +in flight +accepted/);
  });

  it('sees the ballots of the key of the last step, and what is chosen for every key', async () => {
    const { press, screen, type } = await open({ name: 'paxos', scenario: emptyScenario('paxos') });
    await type('o', 'slot10 A');
    await press('s');
    await type('o', 'slot9 B');
    expect(screen()).toMatch(/^CHOSEN slot9: nothing yet {3}slot10: "A"\n.. BALLOTS for the key slot9 /m);
  });

  it.each([80, 160])(
    'recognizes learners, a joint configuration and removed nodes on %i columns',
    async (width) => {
      const { press, screen } = await open(findScenario('joint-consensus'), null, { width, height: 23 });
      await press(...Array(6).fill('return'));
      expect(screen()).toMatch(/n4 .*learner/);
      expect(screen()).toContain('old n1 n2 n3, new n1 n4 n5');
      await press('end');
      expect(screen()).toMatch(/n2 .*removed/);
      expect(screen()).not.toContain('JOINT');
    },
  );

  it.each([23, 44])(
    "sees the paper's variables and the commands on 160 columns and %i rows",
    async (height) => {
      const { press, screen, type } = await open({ name: 'raft', scenario: emptyScenario('raft') }, null, {
        width: 160,
        height,
      });
      await press('t', 's');
      expect(screen()).toMatch(/n2 +follower +1 +n1 +2 +1 /);
      await type('p', 'x 7');
      expect(screen()).toContain('[1 no-op](1 x=7)');
    },
  );

  it('switches the bug at a step, and reads which majority is missing', async () => {
    const { press, screen, session } = await open(findScenario('joint-consensus'));
    await press(...Array(8).fill('return'));
    const correct = screen();
    await press('!');
    expect(screen().replace(/\s+/g, ' ')).toContain(
      'without a majority of the new voters n1, n4, n5 (it has only n1)',
    );
    await press('h', '!');
    expect(session.playing?.frames.at(-1)?.step).toBe('heal');
    await press('r', 'r');
    expect(screen()).toBe(correct);
    await press('!');
    await session.open(findScenario('paxos-adoption'));
    expect(session.bug).toBeNull();
  });

  it('proposes a value, and can read it in a message on 80 columns', async () => {
    const { press, screen, type } = await open({ name: 'paxos', scenario: emptyScenario('paxos') });
    await type('o', 'color turquoise');
    await press('d', 'd', 'd');
    expect(screen()).toMatch(/n1 . n2 accept.*\n.*turquoise/);
    await press('!');
    expect(screen()).toContain('no bug to switch on');
  });

  it('sees only whole messages, and is told if some do not fit', async () => {
    const { press, screen } = await open(findScenario('paxos-livelock'), null, { width: 66, height: 23 });
    await press(...Array(6).fill('return'));
    expect(screen()).toContain('IN FLIGHT: 4 (2 shown');
    expect(screen()).not.toMatch(/n3 . n1 accept/);
    await press('down', 'down');
    expect(screen()).toMatch(/n3 . n1 accept.*\n.*"blue"/);
  });

  it('sees nextIndex go back in Figure 7 on 80 columns', async () => {
    const { press, screen } = await open(findScenario('figure-7'));
    await press(...Array(4).fill('return'));
    expect(screen()).toMatch(/n7 +follower +8 +11 /);
    await press('return');
    expect(screen()).toMatch(/n7 +follower +8 +4 +\(1\)\(1\)\(1\)\(2\)/);
  });

  it.each([
    [80, 23],
    [160, 23],
    [160, 39],
  ])('finds each value below its heading at %ix%i', async (width, height) => {
    const { screen } = await open(findScenario('figure-7'), null, { width, height });
    const columnOf = (pattern: RegExp) =>
      screen()
        .split('\n')
        .map((row) => row.search(pattern))
        .find((at) => at >= 0);
    expect(columnOf(/(?<=follower +)7/)).toBe(columnOf(/(?<=role +)term/) ?? -1);
    expect(columnOf(/(?<=\()4/)).toBe(columnOf(/(?<= 3 +)4/) ?? -1);
  });

  it('can read all of the help on 24 rows', async () => {
    const { press, screen } = await open(findScenario('election'));
    await press('?');
    expect(screen().replaceAll('\n', ' ')).toContain(LEGENDS.raft);
  });

  it('is told whose indexes the table has while two nodes lead', async () => {
    const { press, screen } = await open(findScenario('deposed-leader'), null, { width: 160, height: 39 });
    await press(...Array(6).fill('return'));
    expect(screen()).toContain('the indexes that n2 keeps');
  });

  it.each(shippedScenarios())(
    'sees the picture at every step of $name, on 80 columns and 24 rows',
    async (named) => {
      const { lines, playing, press } = await open(named, named.scenario.exposes[0]);
      for (const frame of playing().frames) {
        const shown = lines();
        expect(shown).toHaveLength(23);
        // The table of ballots takes the place of the picture.
        if (frame.ballots.length > 0) expect(textOf(shown)).toMatch(/BALLOT .*REQUEST.*\n\d+\.n\d /);
        else {
          // The logs of seven nodes take the place of the picture. Up to three nodes are circles, and more are boxes.
          const outline =
            (playing().frames[playing().position]?.nodes.length ?? 0) > 3 ? /^[│[]n\d/m : /[⠁-⣿]/;
          expect(textOf(shown)).toMatch(named.name === 'figure-7' ? /n7 +follower .*(.1.){3}/ : outline);
        }
        expect(widthOf(shown[0] ?? [])).toBeLessThanOrEqual(80);
        await press('return');
      }
    },
  );
});

describe('a question', () => {
  const ASKED = 'PREDICT  The ack of n2 reaches n1 next.';
  async function atQuestion(name = 'election') {
    const viewer = await open(findScenario(name));
    viewer.session.move(viewer.playing().frames.findIndex(({ question }) => question !== null));
    return viewer;
  }

  it.each([
    ['c', 'RIGHT  It answers OK at once. Every later majority'],
    ['a', 'WRONG  The answer is: It answers OK at once. Every later majority'],
    ['return', 'ANSWER  It answers OK at once.'],
    ['right', 'ANSWER  It answers OK at once.'],
    [' ', 'ANSWER  It answers OK at once.'],
  ])('is answered after the key %j', async (key, verdict) => {
    const { playing, press, screen } = await atQuestion();
    expect(screen()).toContain(ASKED);
    expect(screen()).toContain('[c] It answers OK at once');
    expect(screen()).not.toContain('Every later majority');
    await press(key);
    expect(playing()).toMatchObject({ position: 8, leftAt: null });
    expect(screen()).toContain(verdict);
  });

  it('takes no key without a choice, keeps the guess when going back, and takes a new one', async () => {
    const { playing, press, screen } = await atQuestion();
    await press('f');
    expect(playing().position).toBe(7);
    await press('a', 'left');
    expect(screen()).toContain(ASKED);
    await press('return');
    expect(screen()).toContain('WRONG');
    await press('left', 'c');
    expect(screen()).toContain('RIGHT');
  });

  it('is dropped with its step, returns with the script, and is saved if its step is', async () => {
    const { press, screen, session } = await atQuestion();
    const saved = async () => {
      const file = join(temporaryFolder(), 'saved.txt');
      await session.save(file);
      const { frames } = await playScenario(findScenario(file).scenario, null);
      return frames.flatMap(({ question }) => question ?? []);
    };
    const question = session.playing?.frames[7]?.question;
    await press('x');
    expect(screen()).not.toMatch(/ANSWER|PREDICT/);
    expect(await saved()).toEqual([]);
    await press('r');
    expect(screen()).toContain(ASKED);
    await press('c', 's', 'left');
    expect(screen()).toContain('RIGHT');
    expect(await saved()).toEqual([question]);
  });

  it('is not judged against a run that a bug has changed', async () => {
    const { press, screen } = await atQuestion('figure-8');
    await press('!');
    expect(screen()).not.toContain('PREDICT');
    expect(screen()).toContain('The question is about the correct code');
    await press('!', 'a', '!');
    expect(screen()).not.toMatch(/RIGHT|WRONG|ANSWER/);
    await press('!');
    expect(screen()).toContain('RIGHT  None.');
  });

  it.each(shippedScenarios())(
    'of $name fits below the picture at 80x24, and so does its answer',
    async ({ name }) => {
      const { lines, playing, press, screen } = await atQuestion(name);
      const {
        answer = 0,
        choices = [],
        prompt = '',
        reason = '',
      } = playing().frames[playing().position]?.question ?? {};
      const rowOf = (label: RegExp) =>
        screen()
          .split('\n')
          .findIndex((row) => label.test(row));
      const words = () => screen().replace(/\s+/g, ' ');
      // The picture ends before this row.
      const firstRow = (playing().frames[0]?.nodes.length ?? 0) > 3 ? 19 : 17;
      for (const text of [prompt, ...choices]) expect(words()).toContain(text);
      expect(rowOf(/^ PREDICT /)).toBeGreaterThanOrEqual(firstRow);
      await press(answer === 0 ? 'c' : 'a');
      expect(words()).toContain(reason);
      expect(rowOf(/^ WRONG /)).toBeGreaterThanOrEqual(firstRow);
      expect(Math.max(...lines().slice(firstRow).map(widthOf))).toBeLessThanOrEqual(80);
    },
  );
});

it('keeps the selected scenario and its source on the screen, in a list that is too long for it', async () => {
  const lessons = shippedScenarios();
  const keys = new PlayKeys(new PlaySession(lessons, null), () => {});
  for (const { name, scenario } of lessons) {
    const screen = textOf(
      screenLines(keys, { hasColours: false, glyphs: UNICODE }, { width: 80, height: 12 }),
    );
    expect(screen).toContain(`${UNICODE.selected} ${name}`);
    expect(screen).toContain(scenario.source);
    expect(screen).toMatch(/\d+ more (above|below)/);
    await keys.press('down');
  }
});

const KEYS = [...'ddddddddxuttttsbkih12345', 'down', 'down', 'left'];
const LINES = [
  'put k',
  'get k',
  'incr n',
  'restart n2',
  'partition n1,n2',
  'add n6',
  'promote n6',
  'remove n2',
  'pre-vote off',
  'check-quorum off',
  'start all',
];

it.each(['raft', 'paxos'] as const)(
  `any actions keep the invariants of %s, and replay to the same states (seed ${TEST_SEED})`,
  async (engine) => {
    const random = new Random(TEST_SEED, engine);
    for (let run = 0; run < 3; run += 1) {
      const { keys, playing, press, session, type } = await open({
        name: engine,
        scenario: emptyScenario(engine, random.integer(3, 5)),
      });
      for (let step = 0; step < 45; step += 1) {
        const before = playing().frames.slice(0, playing().position + 1);
        const line = random.pick([...LINES, ...LINES.slice(0, 3)]);
        const at = /^(put|get|incr)/.test(line) ? ` --at ${keys.node}` : '';
        if (random.chance(0.3)) await type(':', `${line}${line === 'put k' ? ` v${step}` : ''}${at}`);
        else await press(random.pick(KEYS));
        await press('escape');
        // Each action plays all earlier steps again.
        expect(JSON.stringify(playing().frames.slice(0, before.length))).toBe(JSON.stringify(before));
      }
      await press('h', 's');
      const file = join(temporaryFolder(), 'run.txt');
      await session.save(file);
      expect(session.seenProblems, readFileSync(file, 'utf8')).toEqual([]);
      const replayed = await playScenario(findScenario(file).scenario, null);
      const withoutLines = (frames: Playing['frames']) => frames.map((frame) => ({ ...frame, line: 0 }));
      expect(withoutLines(replayed.frames)).toEqual(withoutLines(playing().frames));
    }
  },
);
