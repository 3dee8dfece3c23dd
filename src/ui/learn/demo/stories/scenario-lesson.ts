/** Plays a scenario of `examples/tours`, and makes a page of each explanation. A picture leaves out what no page has explained yet. */
import { readFileSync } from 'node:fs';
import { builtFile } from '../../../../base/system/built-file.js';
import { BLANK, beside, type Line, widthOf } from '../../../../base/text/span.js';
import type { OwnEngineName } from '../../../../contracts/report/engines.js';
import type { Frame } from '../../../../verify/sim/scenario/frame.js';
import { parseScenario } from '../../../../verify/sim/scenario/language/parse-scenario.js';
import { isAction } from '../../../../verify/sim/scenario/language/scenario.js';
import { playScenario } from '../../../../verify/sim/scenario/play-scenario.js';
import { laneLines } from '../../../dashboard/view/panels/lane-lines.js';
import { pictureLines } from '../../../dashboard/view/picture/picture-lines.js';
import { STILL_MOMENT, stateOf } from '../../play/frame-state.js';
import { nodeTable } from '../../play/node-table.js';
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
  const state = stateOf(frame, 'raft', -1);
  const lanes = laneLines(state, '', context.theme, SIDE_COLUMNS, false);
  const side = known.includes('log') ? [...lanes, BLANK, ...clientLines(frame)] : [];
  // Without rows to spare, the table of nodes has one for each, with its log and its role.
  const table = nodeTable(frame, state, '', context.theme, { width: context.width, height: 0 });
  return besideCircles(frame, 'raft', side, context) ?? [...table, ...clientLines(frame)];
}

function paxosPicture(frame: Frame, known: readonly string[], context: PictureContext): readonly Line[] {
  const { height, theme, width } = context;
  const acceptors = known.includes('promised') ? acceptorLines(frame, '', theme) : [];
  if (frame.ballots.length === 0) return besideCircles(frame, 'paxos', acceptors, context) ?? acceptors;
  const top = beside(acceptors, clientLines(frame), CIRCLES.width - 4);
  return [...top, ...ballotsAndKeys(frame, theme, { width, height: height - top.length })];
}

/** Null if they do not fit. */
function besideCircles(
  frame: Frame,
  engine: OwnEngineName,
  side: readonly Line[],
  { height, theme, width }: PictureContext,
): readonly Line[] | null {
  if (height < CIRCLES.height || width < CIRCLES.width + 1 + Math.max(0, ...side.map(widthOf))) return null;
  const selection = { selected: '', group: null };
  const circles = pictureLines(stateOf(frame, engine, -1), selection, STILL_MOMENT, theme, CIRCLES);
  return circles && beside(exactly(circles, CIRCLES.height), side, CIRCLES.width + 1);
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
