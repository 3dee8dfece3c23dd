/** No tour uses a word of the glossary before it has explained it, and each lesson is what its scenario does. */
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { painter } from '../../../../src/base/text/paint.js';
import { type Line, printedLines, widthOf } from '../../../../src/base/text/span.js';
import { planOfTour, type TourName } from '../../../../src/ui/learn/demo/after-tour.js';
import { explainedIn, type Lesson, TEXT_ROWS, textLines } from '../../../../src/ui/learn/demo/lesson.js';
import { pageLines } from '../../../../src/ui/learn/demo/lesson-screen.js';
import { runDemo } from '../../../../src/ui/learn/demo/run-demo.js';
import { PlainStage } from '../../../../src/ui/learn/demo/stage.js';
import { lessonOf, storyOf } from '../../../../src/ui/learn/demo/stories/story-of.js';
import { termsIn } from '../../../../src/ui/terminal/glossary.js';
import { UNICODE } from '../../../../src/ui/terminal/glyphs.js';
import { isProblem } from '../../../../src/verify/sim/scenario/frame.js';
import { parseScenario } from '../../../../src/verify/sim/scenario/language/parse-scenario.js';
import { playScenario } from '../../../../src/verify/sim/scenario/play-scenario.js';
import { ClustersInProcess } from '../../../cluster/api/in-process/clusters.js';
import { leaderReport, paxosReport, report, reported } from '../../dashboard/cluster.js';
import { Desk } from '../../dashboard/hand-fed-source.js';
import { shardedReports } from '../../dashboard/sharded-cluster.js';
import { Shown } from '../../dashboard/view/shown.js';
import { Visit } from './visit.js';

const THEME = { hasColours: false, glyphs: UNICODE };
const SMALL = { width: 80, height: 23 };
const TOURS: readonly TourName[] = ['raft', 'paxos', 'ring', 'shards'];

const lessonNamed = async (name: TourName) => (await lessonOf(planOfTour(name, 'slow')))!;
const asText = (lines: readonly Line[]) => printedLines(lines, painter(false)).join('\n');

/** The terms that `text` uses, although none of the first `count` pages has explained them. */
function unexplained(text: string, { pages }: Lesson, count = pages.length): readonly string[] {
  const words = pages.slice(0, count).flatMap((page) => [...explainedIn(page.text), ...(page.labels ?? [])]);
  const explained = termsIn(words.join('; '));
  return termsIn(text).flatMap((term) => (explained.includes(term) ? [] : term.name));
}

function earlyWords(lesson: Lesson): readonly string[] {
  return lesson.pages.flatMap((_, page) =>
    unexplained(asText(pageLines(lesson, { page }, THEME, SMALL)), lesson, page + 1).map(
      (name) => `${name} on page ${page + 1}`,
    ),
  );
}

test.each(TOURS)('the lesson on %s explains each word where it first shows it', async (name) => {
  expect(earlyWords(await lessonNamed(name))).toEqual([]);
});

test('the lesson for etcd ends with the words of its members', async () => {
  const lesson = await lessonOf({ engine: 'etcd', tempo: 'slow' });
  expect(earlyWords(lesson)).toEqual([]);
  expect(unexplained('MEMBER APPLIED gateway', lesson)).toEqual([]);
});

test('a word that a picture shows too early is found', async () => {
  const lesson = await lessonNamed('paxos');
  const pages = lesson.pages.map((page) => ({ ...page, text: page.text.replace('_ballot_', 'number') }));
  expect(earlyWords({ ...lesson, pages })).toContain('ballot on page 1');
});

test.each(TOURS)('every page of the lesson on %s fits 80 columns and 24 rows', async (name) => {
  const lesson = await lessonNamed(name);
  for (const [page, { text, title }] of lesson.pages.entries()) {
    expect(textLines(text, SMALL.width).length, title).toBeLessThanOrEqual(TEXT_ROWS);
    const lines = pageLines(lesson, { page }, THEME, SMALL);
    expect(asText(lines), title).not.toContain('The rest needs');
    expect(Math.max(...lines.map((line) => widthOf([{ text: asText([line]) }]))), title).toBeLessThanOrEqual(
      80,
    );
  }
});

describe.each(['raft', 'paxos'] as const)('the tour on %s', (engine) => {
  const plan = { engine, tempo: 'normal' } as const;

  test('claims only what the real code does', async () => {
    const text = readFileSync(new URL(`../../../../examples/tours/${engine}.txt`, import.meta.url), 'utf8');
    const { frames, stop } = await playScenario(parseScenario(text, engine), null);
    expect([stop, ...frames.flatMap(({ notes }) => notes.filter(isProblem))]).toEqual([null]);
  });

  test('uses no new word in the dashboard, in any step', async () => {
    const lesson = await lessonNamed(engine);
    const story = storyOf(plan);
    const healthy = ['n1', 'n2', 'n3'].map((id) =>
      reported(id, engine === 'paxos' ? paxosReport() : id === 'n1' ? leaderReport() : report()),
    );
    for (const broken of [[], [reported('n1', null, 'crashed')]]) {
      const visit = new Visit(story, new Desk({ engine }));
      await visit.see(...healthy, ...broken);
      const { text } = await Shown.open(visit.desk, { columns: 80, caption: visit.caption });
      const progress = { ...story.start, leader: 'n1', proposer: 'n1' };
      const scenes = Object.values(story.steps).map((step) =>
        step.caption?.(progress, visit.desk.store.current(), { key: 'k', readonlyCluster: null }),
      );
      expect(text).toContain('quorum');
      expect(
        unexplained(`${text} ${scenes.flatMap((scene) => Object.values(scene ?? {})).join(' ')}`, lesson),
      ).toEqual([]);
    }
  });

  test('uses no new word in its printed story', async () => {
    const { signal } = new AbortController();
    const printed: string[] = [];
    const stage = new PlainStage((text) => printed.push(text), painter(false), signal);
    await runDemo(ClustersInProcess.with(), plan, stage, signal);
    expect(printed.join('')).toContain('Done');
    expect(unexplained(printed.join(''), await lessonNamed(engine))).toEqual([]);
  });
});

test.each([[[]], [['n3']]])(
  'the tour on shards uses no new word in the dashboard, with %j down',
  async (crashed) => {
    const lesson = await lessonNamed('shards');
    const story = storyOf(planOfTour('shards', 'slow')!);
    const visit = new Visit(story, new Desk({ nodes: 5, shards: 12 }));
    await visit.see(...shardedReports({ nodes: 5, shards: 12, crashed }));
    const progress = { ...story.start, leader: 'n3' };
    for (const [name, step] of Object.entries(story.steps)) {
      const scene = step.caption?.(progress, visit.desk.store.current(), { key: 'k', readonlyCluster: null });
      const view = step.view ?? 'overview';
      visit.desk.controller.show(view);
      const caption = { ...visit.caption, view: () => view };
      const { text } = await Shown.open(visit.desk, { columns: 80, caption });
      expect(text).toContain('shards serving');
      expect(unexplained(`${text} ${Object.values(scene ?? {}).join(' ')}`, lesson), name).toEqual([]);
    }
  },
);

test('a small terminal shows the roles in place of the circles, and says what it leaves out', async () => {
  const lesson = await lessonNamed('raft');
  const shown = (page: number) => asText(pageLines(lesson, { page }, THEME, { width: 60, height: 19 }));
  const twoLeaders = shown(lesson.pages.findIndex(({ title }) => title === 'Two leaders'));
  expect(twoLeaders).toMatch(/n1 .*leader t4\n.*n2 .*leader t3\n.*q quit/s);
  expect(shown(lesson.pages.length - 1)).toContain('The rest needs a terminal of 80x24.');
});
