/** Plays a scenario of `examples/tours`, and makes a page of each explanation. A picture leaves out what no page has explained yet. */
import { readFileSync } from 'node:fs';
import { builtFile } from '../../../../base/system/built-file.js';
import { BLANK, beside, fitted, type Line } from '../../../../base/text/span.js';
import type { OwnEngineName } from '../../../../contracts/report/engines.js';
import type { Frame } from '../../../../verify/sim/scenario/frame.js';
import { parseScenario } from '../../../../verify/sim/scenario/language/parse-scenario.js';
import { isAction } from '../../../../verify/sim/scenario/language/scenario.js';
import { playScenario } from '../../../../verify/sim/scenario/play-scenario.js';
import { laneLines } from '../../../dashboard/view/panels/lane-lines.js';
import { pictureLines } from '../../../dashboard/view/picture/picture-lines.js';
import { STILL_MOMENT, stateOf } from '../../play/frame-state.js';
import { acceptorLines, ballotsAndKeys } from '../../play/paxos-lines.js';
import { exactly } from '../../play/screen-lines.js';
import { explainedIn, legendPage, type Page, type PictureContext } from '../lesson.js';

/** Three circles with room for the messages between them. */
const CIRCLES = { width: 46, height: 13 };
const SIDE_COLUMNS = 33;

export async function scenarioPages(engine: OwnEngineName): Promise<readonly Page[]> {
  const scenario = parseScenario(
    readFileSync(builtFile('..', 'examples', 'tours', `${engine}.txt`), 'utf8'),
    engine,
  );
  const { frames, stop } = await playScenario(scenario, null);
  if (stop !== null) throw stop.error;
  const pages: Page[] = [];
  const legend: [string, string][] = [];
  let steps = 0;
  for (const [at, statement] of scenario.statements.entries()) {
    if (isAction(statement)) steps += 1;
    if (statement.type !== 'explain') continue;
    const [, dash, title = '', text = ''] = /^(- )?(.*?): (.*)$/.exec(statement.prose) ?? [];
    if (dash) {
      legend.push([title, text]);
      continue;
    }
    const [frame, following] = [frames[steps] as Frame, scenario.statements[at + 1]];
    const known = [...pages, { text }].flatMap((page) => explainedIn(page.text));
    pages.push({
      title,
      text,
      question: following?.type === 'ask' ? following.question : undefined,
      picture: (context) => (engine === 'raft' ? raftPicture : paxosPicture)(frame, known, context),
    });
  }
  const { text, title } = pages.pop() as Page;
  return [...pages, legendPage(title, text, legend)];
}

function raftPicture(whole: Frame, known: readonly string[], context: PictureContext): readonly Line[] {
  const messages = whole.messages.filter(({ kind }) => kind !== 'append' || known.includes('append'));
  const frame = { ...whole, messages };
  const lanes = laneLines(stateOf(frame, 'raft', -1), '', context.theme, SIDE_COLUMNS, false);
  const side = known.includes('log') ? [...lanes, BLANK, ...clientLines(frame)] : [];
  return besideCircles(frame, 'raft', side, context);
}

function paxosPicture(frame: Frame, known: readonly string[], context: PictureContext): readonly Line[] {
  const { height, theme, width } = context;
  const acceptors = known.includes('promised') ? acceptorLines(frame, '', theme) : [];
  if (frame.ballots.length === 0) return besideCircles(frame, 'paxos', acceptors, context);
  const top = beside(acceptors, clientLines(frame), CIRCLES.width - 4);
  return [...top, ...ballotsAndKeys(frame, theme, { width, height: height - top.length })];
}

/** Where both do not fit, the side matters more. */
function besideCircles(
  frame: Frame,
  engine: OwnEngineName,
  side: readonly Line[],
  { height, theme, width }: PictureContext,
): readonly Line[] {
  const size = {
    width: Math.min(CIRCLES.width, width - SIDE_COLUMNS - 1),
    height: Math.min(CIRCLES.height, height),
  };
  const circles = pictureLines(
    stateOf(frame, engine, -1),
    { selected: '', group: null },
    STILL_MOMENT,
    theme,
    size,
  );
  if (circles === null) return side;
  const left = exactly(circles, size.height).map((line) => fitted(line, size.width, theme.glyphs.ellipsis));
  return beside(left, side, size.width + 1);
}

function clientLines({ requests }: Frame): readonly Line[] {
  const rows = requests.map(({ node, reply, text }): Line => {
    const outcome = /^[A-Z]{3,}$/.test(reply) ? 'error' : reply;
    return [
      { text: `${text} at ${node}: ` },
      { text: outcome, colour: reply === 'waiting' ? 'yellow' : undefined, bold: true },
    ];
  });
  return rows.length === 0 ? [] : [[{ text: 'CLIENTS', dim: true }], ...rows];
}
