/** A scenario as text: each step on the left, and on the right what it caused and the state of the nodes. */

import { toPrintable } from '../../../base/text/printable.js';
import { type Line, plainText, type Span } from '../../../base/text/span.js';
import { padText, textWidth, wrapWords } from '../../../base/text/text-width.js';
import type { OwnEngineName } from '../../../contracts/report/engines.js';
import { type Acceptor, acceptorWords } from '../../../contracts/trace/ballots/acceptor.js';
import type { Frame, NodeView, Note } from '../../../verify/sim/scenario/frame.js';
import { ROLE_LETTERS } from '../../../verify/sim/transcript/lanes.js';
import { letterOf } from '../../dashboard/view/panels/lane-lines.js';
import { acceptorIn, keysIn } from './paxos-lines.js';
import { answerText } from './question-lines.js';

const STEP_COLUMNS = 22;

export const LEGENDS: Readonly<Record<OwnEngineName, string>> = {
  raft: 'Notation: [n1 L2 Ab] means that n1 leads term 2, and has an entry of term 1 that it knows as committed (A), then one of term 2 (b). F is a follower, C a candidate, Q a pre-candidate and N a learner. {A} is in a snapshot.',
  paxos:
    'Notation: [n1 2.n3 1.n1=x] means that n1 has promised the ballot 2.n3, and has accepted the value x with the ballot 1.n1.',
};

export function transcriptLines(frames: readonly Frame[], width: number): readonly Line[] {
  return frames.flatMap((frame, at) => {
    const [before, now] = [frames[at - 1], frame].map((each) => (each === undefined ? [] : stateOf(each)));
    const isEmptyStart = frame.step === null && !frame.nodes.some(({ raft }) => raft?.log.length);
    const changed = isEmptyStart
      ? []
      : (now ?? []).filter((row, place) => row.data !== before?.[place]?.data);
    const rows = changed.flatMap(({ cells }) => packed(cells, width - STEP_COLUMNS));
    return [...stepLines(frame, width, rows), ...proseLines(frame, width)];
  });
}

/** `states`: rows to put below the notes. */
export function stepLines(
  { notes, step }: Frame,
  width: number,
  states: readonly string[] = [],
): readonly Line[] {
  const right = [
    ...notes.flatMap((note) =>
      wrapped(noteText(note), width - STEP_COLUMNS).map((text) => ({ ...lookOf(note), text })),
    ),
    ...states.map((text): Span => ({ text, dim: true })),
  ];
  const name = plainText(step ?? '');
  const isLong = textWidth(name) >= STEP_COLUMNS || right.length === 0;
  const lines = right.map(
    (span, row): Line => [
      { text: padText(row === 0 && !isLong ? name : '', STEP_COLUMNS), bold: true },
      span,
    ],
  );
  return isLong && step !== null ? [[{ text: name, bold: true }], ...lines] : lines;
}

export function wrapped(text: string, width: number): readonly string[] {
  return text === '' ? [] : wrapWords(plainText(text), Math.max(1, width));
}

export function noteText({ invariant, kind, text }: Note): string {
  if (kind === 'violation') return `VIOLATED: ${invariant}: ${text}`;
  return kind === 'failure' ? `FAILED: ${text}` : text;
}

function lookOf({ kind }: Note): Omit<Span, 'text'> {
  if (kind === 'event') return {};
  return kind === 'reply' ? { colour: 'green' } : { colour: 'red', bold: true };
}

function proseLines({ answered, explanation, question }: Frame, width: number): readonly Line[] {
  const marked = (mark: string, prose: string, colour: Span['colour']): readonly Line[] =>
    wrapped(prose, width - mark.length).map((text) => [{ text: `${mark}${text}`, colour }]);
  return [
    ...(answered === null ? [] : marked('# ', `Answer: ${answerText(answered)}`, 'yellow')),
    ...marked('# ', explanation, 'cyan'),
    ...(question === null ? [] : marked('# ', `Predict: ${question.prompt}`, 'yellow')),
    ...(question?.choices ?? []).flatMap((choice) =>
      wrapped(choice, width - 4).map(
        (text, row): Line => [{ text: `# ${row === 0 ? '-' : ' '} ${text}`, colour: 'yellow' }],
      ),
    ),
  ];
}

interface StateRow {
  readonly cells: readonly string[];
  /** The row is shown when this changes. The notes already tell of roles and terms. */
  readonly data: string;
}

/** One row under Raft, and one for each key under Paxos. */
function stateOf(frame: Frame): readonly StateRow[] {
  const { nodes } = frame;
  if (nodes[0]?.raft) return [{ cells: nodes.map(raftCell), data: nodes.map(logText).join() }];
  const keys = keysIn(frame);
  return keys.map((key) => {
    const cells = nodes.map(({ id }) => paxosCell(id, acceptorIn(frame, id, key)));
    return { cells: keys.length === 1 ? cells : [`${toPrintable(key)}:`, ...cells], data: cells.join() };
  });
}

function raftCell(node: NodeView): string {
  const { id, isUp, raft } = node;
  const role = isUp && raft !== null ? `${ROLE_LETTERS[raft.role]}${raft.term}` : 'down';
  return `[${[id, role, logText(node), membershipText(node)].filter(Boolean).join(' ')}]`;
}

function membershipText({ joint, membership }: NodeView): string {
  if (membership !== 'voter') return membership;
  return joint === null ? '' : 'joint';
}

function logText({ raft }: NodeView): string {
  if (raft === null) return '';
  const { commitIndex, log, snapshotIndex } = raft;
  const letters = log
    .map((term, at) => (at < commitIndex ? letterOf(term) : letterOf(term).toLowerCase()))
    .join('');
  return snapshotIndex === 0
    ? letters
    : `{${letters.slice(0, snapshotIndex)}}${letters.slice(snapshotIndex)}`;
}

function paxosCell(id: string, acceptor: Acceptor): string {
  const { pair } = acceptorWords(acceptor);
  return `[${id} ${acceptor.promised ?? '-'}${pair === null ? '' : ` ${pair}`}]`;
}

/** As many cells in each row as fit. */
function packed(cells: readonly string[], width: number): readonly string[] {
  const rows: string[] = [];
  for (const cell of cells) {
    const longer = `${rows.at(-1)}${cell}`;
    if (rows.length > 0 && textWidth(longer) <= width) rows[rows.length - 1] = longer;
    else rows.push(cell);
  }
  return rows;
}
