/** Draws the messages that prove a finding. Fields have the names of Figure 2, and the program's own numbers. */
import { visible } from '../../../base/text/printable.js';
import { type DiagramStyle, SequenceDiagram, type SequenceRow } from '../../../base/text/sequence-diagram.js';
import { cut } from '../../../base/text/span.js';
import { wrapText } from '../../../base/text/text-width.js';
import type { MessageEvent } from '../../../verify/lab/reader/events.js';
import { type Append, isReply, type Reading } from '../../../verify/lab/reader/reading.js';
import type { ReportedFinding } from '../../../verify/lab/reported-finding.js';
import { answerText, requestText } from '../../../verify/lab/rules/history.js';

const CLIENTS = 'clients';
const TIME_WIDTH = 10;
const LAST_LANE_WIDTH = 8;
/** A message that took longer was held back. */
const LATE_MS = 30;

const NAMES = {
  requestVote: 'RequestVote',
  preVote: 'PreVote',
  append: 'AppendEntries',
  snapshot: 'InstallSnapshot',
};

const timeText = (ms: number): string => `${(ms / 1000).toFixed(3)}s`;
const laneOf = (name: string): string => (name.startsWith('c') ? CLIENTS : name);

export function drawEvidence(
  { diagnosis, evidence, restarts }: ReportedFinding,
  style: DiagramStyle,
): string[] {
  if (evidence.length === 0) return [];
  const names = [
    ...evidence.flatMap(({ message }) => [message.from, message.to]),
    ...restarts.map(({ node }) => node),
  ];
  const lanes = [...new Set(names.map(laneOf))].sort();
  const diagram = new SequenceDiagram({ lanes, indent: TIME_WIDTH, margin: LAST_LANE_WIDTH }, style);
  const rows = [...evidence, ...restarts]
    .sort((one, other) => one.order - other.order)
    .flatMap((step) => {
      const time = timeText(step.atMs).padStart(TIME_WIDTH - 1);
      if (!('message' in step))
        return diagram.draw(time, { type: 'note', lane: step.node, label: 'is restarted', tone: 'change' });
      return rowsOf(step, step === evidence.at(-1)).flatMap((row, at) =>
        diagram.draw(at === 0 ? time : '', row),
      );
    });
  return [
    ...(diagnosis?.exchange === evidence ? ['This exchange keeps repeating:'] : []),
    diagram.header(''),
    ...rows,
  ];
}

/** The same messages in the program's own words, so that a misreading shows. */
export function quoteEvidence({ evidence }: ReportedFinding, width: number): string[] {
  const lines = [...new Set(evidence.map(({ message }) => message))].flatMap(({ from, quote, to }) =>
    wrapText(visible(`${from}>${to}:${quote}`), width - 4).map(
      (line, at) => `${at === 0 ? '  ' : '    '}${line}`,
    ),
  );
  return lines.length === 0 ? [] : ['These messages, as they were written:', ...lines];
}

function rowsOf({ atMs, message, type }: MessageEvent, isLast: boolean): SequenceRow[] {
  const { from, reading, sentMs, to } = message;
  const label =
    reading.kind === 'client'
      ? (laneOf(from) === CLIENTS ? requestText : answerText)(reading.body)
      : labelOf(reading);
  const details = [
    ...detailsOf(reading),
    ...(type === 'delivered' && atMs - sentMs > LATE_MS ? [`sent at ${timeText(sentMs)}`] : []),
  ];
  const tone = isLast ? 'bad' : 'plain';
  const text = visible(cut(label, 40, '…'));
  const arrival = message.firstDelivery === null ? 'lost' : 'received';
  const first: SequenceRow =
    from === to
      ? { type: 'note', lane: from, label: text, tone }
      : { type: 'arrow', from: laneOf(from), to: laneOf(to), arrival, label: text, tone };
  return details.length === 0
    ? [first]
    : [first, { type: 'divider', label: `(${details.join(', ')})`, tone: 'quiet' }];
}

function labelOf(reading: Exclude<Reading, { kind: 'client' }>): string {
  if (reading.kind === 'unread') return 'message';
  const term = reading.term === null ? '' : `, term ${reading.term}`;
  if (!isReply(reading)) return `${NAMES[reading.kind]}${term}`;
  const yes = reading.kind === 'vote' ? 'vote granted' : 'success';
  return `${reading.isYes === null ? 'reply' : reading.isYes ? yes : 'refused'}${term}`;
}

function detailsOf(reading: Reading): string[] {
  const named = (fields: Record<string, number | null>): string[] =>
    Object.entries(fields).flatMap(([name, value]) => (value === null ? [] : `${name} ${value}`));
  if (reading.kind === 'requestVote')
    return named({ lastLogIndex: reading.lastLogIndex, lastLogTerm: reading.lastLogTerm });
  if (reading.kind === 'appendReply' && reading.isYes) return named({ 'reports index': reading.matchIndex });
  if (reading.kind === 'snapshot') return named({ lastIncludedIndex: reading.lastIncludedIndex ?? null });
  if (reading.kind !== 'append') return [];
  const { leaderCommit, prevLogIndex, prevLogTerm } = reading;
  return [...named({ prevLogIndex, prevLogTerm }), ...entriesText(reading), ...named({ leaderCommit })];
}

function entriesText({ entryTerms, prevLogIndex }: Append): string[] {
  if (entryTerms?.length === 0) return ['no entries'];
  if (entryTerms === null || prevLogIndex === null) return [];
  const [first, last] = [prevLogIndex + 1, prevLogIndex + entryTerms.length];
  return [first === last ? `entry ${first}` : `entries ${first}-${last}`];
}
