/** The screen of `conclave play`: the explanation, the picture beside the logs and the messages in flight, and what the last step did. */
import { BLANK, beside, fitted, type Line, type Size, type Span, spread } from '../../../base/text/span.js';
import { ENGINES } from '../../../contracts/report/engines.js';
import { type Frame, isProblem } from '../../../verify/sim/scenario/frame.js';
import type { ClusterState } from '../../dashboard/model/cluster-state.js';
import { editedLine } from '../../dashboard/view/panels/console-lines.js';
import { pictureLines } from '../../dashboard/view/picture/picture-lines.js';
import type { Theme } from '../../dashboard/view/theme.js';
import { hintsOf } from '../../ring/scene-lines.js';
import { STILL_MOMENT, stateOf } from './frame-state.js';
import { nodeTable, tableLayout } from './node-table.js';
import { ballotsAndKeys, paxosLines } from './paxos-lines.js';
import { KEY_HELP, type PlayKeys } from './play-keys.js';
import type { Playing } from './play-session.js';
import { ANSWER_KEYS, answerLines, questionLines } from './question-lines.js';
import { LEGENDS, stepLines, transcriptLines, wrapped } from './transcript.js';

const TEXT_COLUMNS_MAX = 120;
/** Every explanation gets this many rows, so that the picture stays in place. */
const TEXT_ROWS = 3;
const NOTE_ROWS_MIN = 3;
const NOTE_ROWS_MAX = 10;
/** Five nodes need this many rows, and three look well in the smaller number. */
const PICTURE_ROWS = { few: 13, many: 15 };
const SIDE_COLUMNS_MIN = 33;
const SIDE_COLUMNS_MAX = 60;
const SIDE_SHARE = 0.4;
/** Raft's variables and logs take up to this many columns, as long as the picture keeps its own. */
const TABLE_COLUMNS_MAX = 120;
const PICTURE_COLUMNS_MIN = 51;
const FLIGHT_ROWS_MIN = 4;
const NODES_BESIDE_LOGS_MAX = 5;
/** For the acceptors and the table of ballots, and for that table alone. */
const BALLOTS_ROWS = 16;
const BALLOT_TABLE = { width: 80, height: 12 };
const NAME_COLUMNS = 17;
/** The heading and the details of the list of scenarios, and a row above and below it. */
const LIST_OTHER_ROWS = 5;

export function screenLines(keys: PlayKeys, theme: Theme, { height, width }: Size): readonly Line[] {
  const { playing } = keys.session;
  const footer = footerLines(keys, width);
  const size = { width, height: Math.max(0, height - 1) };
  const body =
    playing === null ? listLines(keys, theme, size.height) : playingLines(keys, playing, theme, size);
  // A long remark covers the bottom of the screen, so that the rest stays in place.
  return [...exactly(body, height - footer.length), ...footer];
}

export function exactly(lines: readonly Line[], rows: number): readonly Line[] {
  return Array.from({ length: Math.max(0, rows) }, (_, row) => lines[row] ?? BLANK);
}

function footerLines({ prompt, remark, session }: PlayKeys, width: number): readonly Line[] {
  const said = wrapped(remark?.text ?? '', width).map(
    (text): Line => [{ text, colour: remark?.isError ? 'red' : 'yellow' }],
  );
  if (prompt !== null)
    return [
      ...said,
      [
        ...editedLine(prompt.prompt, prompt.line.text, prompt.line.cursor, width),
        { text: prompt.hint ?? '', dim: true },
      ],
    ];
  if (said.length > 0) return said;
  const { playing } = session;
  if (playing === null)
    return [
      hintsOf([
        ['Up Down', 'select'],
        ['Enter', 'open'],
        ['q', 'quit'],
      ]),
    ];
  const question = playing.frames[playing.position]?.question;
  if (question)
    return [
      hintsOf([
        [ANSWER_KEYS.slice(0, question.choices.length).join(' '), 'answer'],
        ['Enter', 'next'],
        ['Left', 'back'],
        ['Tab', 'steps so far'],
        ['?', 'keys, quit'],
      ]),
    ];
  const onward =
    playing.position < playing.frames.length - 1 ? (['Enter', 'next'] as const) : (['w', 'save'] as const);
  const acting = [
    ['1-9', 'node'],
    ['t', 'timeout'],
    ['d', 'deliver'],
    ['s', 'settle'],
  ] as const;
  const hints = session.switchableBug === null ? acting : [['!', 'bug'] as const, ...acting.slice(0, -1)];
  return [hintsOf([onward, ['Left', 'back'], ...hints, ['?', 'keys, quit']])];
}

function listLines({ choice, session }: PlayKeys, { glyphs }: Theme, height: number): readonly Line[] {
  const rows = session.choices.map(
    ({ name, scenario }, at): Line => [
      { text: `${at === choice ? glyphs.selected : ' '} ${name.padEnd(NAME_COLUMNS)}`, bold: at === choice },
      { text: scenario.title ?? '', bold: at === choice },
    ],
  );
  const chosen = session.choices[choice];
  const [bug] = chosen?.scenario.exposes ?? [];
  const details = [
    chosen?.scenario.source ?? ' ',
    bug ? `Without the rule: conclave play ${chosen?.name} --bug ${bug}` : ' ',
  ];
  const heading: Line = [
    { text: ' PLAY ', inverse: true, bold: true },
    { text: ' Consensus by hand', bold: true },
  ];
  const room = Math.max(1, height - LIST_OTHER_ROWS);
  const first = Math.max(0, choice - room + 1);
  const below = Math.max(0, rows.length - first - room);
  const more = (count: number, place: string): Line => [
    { text: count > 0 ? `  ${count} more ${place}` : '', dim: true },
  ];
  return [
    heading,
    more(first, 'above'),
    ...rows.slice(first, first + room),
    more(below, 'below'),
    ...details.map((text): Line => [{ text, dim: true }]),
  ];
}

function playingLines(
  keys: PlayKeys,
  playing: Playing,
  theme: Theme,
  { height, width }: Size,
): readonly Line[] {
  const { frames, position, scenario } = playing;
  const frame = frames[position] as Frame;
  const heading = headingLine(keys, playing, width);
  const textWidth = Math.min(width, TEXT_COLUMNS_MAX);
  if (keys.view === 'help') {
    const rows = KEY_HELP.map(
      ([names, effect]): Line => [{ text: names.padEnd(NAME_COLUMNS), bold: true }, { text: effect }],
    );
    const legend = wrapped(LEGENDS[scenario.engine], textWidth);
    return [heading, ...rows, ...legend.map((text): Line => [{ text, dim: true }])];
  }
  if (keys.view === 'transcript')
    return [heading, ...transcriptLines(frames.slice(0, position + 1), textWidth).slice(1 - height)];
  const text = explanationLines(playing, textWidth);
  const free = height - 1 - text.length;
  const pictureRows = frame.nodes.length > 3 ? PICTURE_ROWS.many : PICTURE_ROWS.few;
  const wanted = frame.ballots.length > 0 ? BALLOTS_ROWS : pictureRows;
  const noteRows = Math.max(NOTE_ROWS_MIN, Math.min(NOTE_ROWS_MAX, free - wanted));
  const bottom = bottomLines(playing, textWidth, noteRows);
  const body = (frame.ballots.length > 0 ? bodyWithBallots : bodyLines)(
    keys,
    frame,
    stateOf(frame, scenario.engine, keys.message),
    theme,
    {
      width,
      height: Math.max(0, free - Math.max(noteRows, bottom.length)),
    },
  );
  return [heading, ...text, ...body, ...bottom];
}

/** A question or an answer takes rows from the notes, so that the picture stays in place. Only a long one takes more than `rows`. */
function bottomLines({ frames, guesses, position }: Playing, width: number, rows: number): readonly Line[] {
  const frame = frames[position] as Frame;
  const { answered, notes, question } = frame;
  const answer = answered === null ? [] : answerLines(answered, guesses.get(position - 1), width);
  const step = stepLines(frame, width);
  const asked = question === null ? [] : questionLines(question, width, rows - answer.length - step.length);
  const own = [...answer, ...asked];
  const left = rows - own.length;
  if (left >= NOTE_ROWS_MIN || notes.some(isProblem)) {
    const noteRows = Math.max(NOTE_ROWS_MIN, left);
    return [...noteLines(frame, width, noteRows).slice(0, noteRows), ...own];
  }
  // A note that is cut in the middle would mislead.
  const brief = [notes, notes.slice(-1), []].map((some) => stepLines({ ...frame, notes: some }, width));
  return [...(brief.find(({ length }) => length <= left) ?? []), ...own];
}

function headingLine({ session }: PlayKeys, playing: Playing, width: number): Line {
  const { frames, leftAt, name, position, script } = playing;
  const isOwn = leftAt !== null && position > leftAt;
  const left: Line = [
    { text: ` PLAY ${position}/${frames.length - 1} `, inverse: true, bold: true },
    { text: ` ${script.scenario.title ?? name}`, bold: true },
  ];
  const mark: Span =
    session.seenProblems.length > 0 ? { text: ' BROKEN ', colour: 'red', inverse: true } : { text: '' };
  const bug = session.bug === null ? '' : ` bug ${session.bug}`;
  const right = [
    mark,
    { text: bug, colour: 'red' } as const,
    { text: isOwn ? ' your steps' : '', colour: 'yellow' } as const,
  ];
  const source =
    bug === '' && !isOwn && mark.text === '' ? [{ text: script.scenario.source ?? '', dim: true }] : null;
  if (source !== null) return spread(left, source, width);
  const room = width - right.reduce((sum, { text }) => sum + text.length, 1);
  return spread(fitted(left, room, '...'), right, width);
}

function explanationLines({ frames, leftAt, position, script }: Playing, width: number): readonly Line[] {
  const isEmpty = script.frames.length === 1;
  let text = frames[position]?.explanation ?? '';
  if (text === '' && isEmpty && position === 0)
    text = `Nothing happens by itself here. Select a node with its number, and press ${ENGINES[script.scenario.engine].hasLeader ? 't to time it out' : 'o to propose'} or p to put a value. Then press d to deliver one message, or s to deliver all.`;
  else if (text === '' && leftAt !== null && position > leftAt && !isEmpty)
    text = 'You have left the script, so its explanations have stopped. Press r to return to it.';
  const lines = wrapped(text, width).map((row): Line => [{ text: row, colour: 'cyan' }]);
  return exactly(lines, Math.max(TEXT_ROWS, lines.length));
}

/** If there is too little room, the later and graver notes stay. */
function noteLines(frame: Frame, width: number, rows: number): readonly Line[] {
  const all = stepLines(frame, width);
  if (all.length <= rows) return all;
  const problems = frame.notes.filter(isProblem);
  let notes = problems.length > 0 ? problems.slice(0, 1) : frame.notes;
  while (notes.length > 1 && stepLines({ ...frame, notes }, width).length >= rows) notes = notes.slice(1);
  const shown = stepLines({ ...frame, notes }, width);
  return [...shown, [{ text: 'Tab shows all that this step did.', dim: true }]];
}

/** The table of ballots also shows the messages, so the picture gives way if there is no room for both. */
function bodyWithBallots(
  keys: PlayKeys,
  frame: Frame,
  state: ClusterState,
  theme: Theme,
  size: Size,
): readonly Line[] {
  const { height, width } = size;
  const linesIn = (room: Size): readonly Line[] => {
    const flights = (place: Size): readonly Line[] => flightLines(frame, keys.message, theme, place);
    return exactly(
      paxosLines(frame, nodeTable(frame, state, keys.node, theme, room), flights, theme, room),
      height,
    );
  };
  const tableWidth = Math.max(BALLOT_TABLE.width, Math.floor(width * 0.6));
  const left = { width: width - tableWidth - 1, height };
  const selection = { selected: keys.node, group: null };
  const picture =
    left.width < PICTURE_COLUMNS_MIN ? null : pictureLines(state, selection, STILL_MOMENT, theme, left);
  if (picture !== null) {
    const drawn = exactly(picture, height).map((line) => fitted(line, left.width, theme.glyphs.ellipsis));
    return beside(drawn, linesIn({ width: tableWidth, height }), left.width + 1);
  }
  if (height < PICTURE_ROWS.many + BALLOT_TABLE.height) return linesIn(size);
  const above = bodyLines(keys, frame, state, theme, { width, height: PICTURE_ROWS.many });
  return exactly(
    [...above, ...ballotsAndKeys(frame, theme, { width, height: height - above.length })],
    height,
  );
}

function bodyLines(
  keys: PlayKeys,
  frame: Frame,
  state: ClusterState,
  theme: Theme,
  { height, width }: Size,
): readonly Line[] {
  const tableWidth = Math.min(TABLE_COLUMNS_MAX, width - PICTURE_COLUMNS_MIN);
  const hasTable =
    state.engine === 'raft' && tableLayout(frame.nodes.length, { width: tableWidth, height }) !== null;
  const sideWidth = hasTable
    ? tableWidth
    : Math.min(SIDE_COLUMNS_MAX, Math.max(SIDE_COLUMNS_MIN, Math.floor(width * SIDE_SHARE)));
  const size = { width: width - sideWidth - 1, height };
  const picture =
    !hasTable && isAboutManyLogs(keys.session.playing?.frames[0] ?? frame)
      ? null
      : pictureLines(state, { selected: keys.node, group: null }, STILL_MOMENT, theme, size);
  // Without room for the picture, the nodes take the whole width if the messages fit below them, and otherwise the wider part.
  if (picture === null && !hasTable) {
    const table = nodeTable(frame, state, keys.node, theme, { width, height });
    const below = { width, height: height - table.length };
    if (below.height >= FLIGHT_ROWS_MIN)
      return exactly([...table, ...flightLines(frame, keys.message, theme, below)], height);
  }
  const leftWidth = picture === null ? Math.max(size.width, sideWidth) : size.width;
  const nodes = nodeTable(frame, state, keys.node, theme, {
    width: picture === null ? leftWidth : sideWidth,
    height,
  });
  const above = picture === null ? [] : [...nodes, BLANK];
  const side = [
    ...above,
    ...flightLines(frame, keys.message, theme, {
      width: width - leftWidth - 1,
      height: height - above.length,
    }),
  ];
  const left = exactly(picture ?? nodes, height).map((line) =>
    fitted(line, leftWidth, theme.glyphs.ellipsis),
  );
  return beside(left, exactly(side, height), leftWidth + 1);
}

/** A scenario that begins with the logs of many nodes needs the whole width for them. */
function isAboutManyLogs({ nodes }: Frame): boolean {
  return nodes.length > NODES_BESIDE_LOGS_MAX && nodes.some(({ raft }) => (raft?.log.length ?? 0) > 0);
}

function flightLines(
  { messages, requests }: Frame,
  selected: number,
  { glyphs }: Theme,
  { height, width }: Size,
): readonly Line[] {
  const waiting = requests
    .filter(({ reply }) => reply === 'waiting')
    .slice(-2)
    .map(({ node, text }): Line => [{ text: `waits at ${node}: ${text}`, colour: 'yellow' }]);
  const room = Math.max(1, height - 1 - waiting.length);
  // A label is wrapped, not cut, since the value of a Paxos message comes last.
  const blocks = messages.map(({ from, isHeld, label, to }, at) => {
    const way = `${from} ${isHeld ? glyphs.cut : glyphs.arrows[0]} ${to}`;
    const mark = at === selected ? `${glyphs.selected} ` : '  ';
    return wrapped(`${way} ${label}`, width - 3).map(
      (text, row): Line => [
        { text: `${row === 0 ? mark : '   '}${text}`, bold: at === selected, dim: isHeld },
      ],
    );
  });
  let first = Math.max(0, selected - room + 1);
  while (first < selected && blocks.slice(first, selected + 1).flat().length > room) first += 1;
  let end = first + 1;
  while (end < blocks.length && blocks.slice(first, end + 1).flat().length <= room) end += 1;
  const part = end - first < blocks.length ? ` (${end - first} shown; Up Down)` : '';
  const shown = blocks.slice(first, end).flat().slice(0, room);
  return [[{ text: `IN FLIGHT: ${messages.length || 'none'}${part}`, dim: true }], ...shown, ...waiting];
}
