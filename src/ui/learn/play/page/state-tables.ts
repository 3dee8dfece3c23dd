/** The state of the nodes, laid out as in the papers: logs under Raft, and the table of ballots under Paxos. */
import { listed } from '../../../../base/text/count.js';
import { type Html, html } from '../../../../base/text/html.js';
import { toPrintable } from '../../../../base/text/printable.js';
import { cut } from '../../../../base/text/span.js';
import { acceptorWords } from '../../../../contracts/trace/ballots/acceptor.js';
import { ballotNotes } from '../../../../contracts/trace/ballots/ballot-notes.js';
import { type BallotRow, ballotRows } from '../../../../contracts/trace/ballots/ballot-rows.js';
import { type Frame, leaderIn, type NodeView, type RaftView } from '../../../../verify/sim/scenario/frame.js';
import { acceptorIn, keysIn, latestKey, standingOf } from '../paxos-lines.js';

const ENTRIES_MAX = 16;
/** Logs up to this length leave room for wide entries. */
const SHORT_LOG = 6;
const TERM_COLOURS = 6;
/** An audience cannot scroll. */
const BALLOT_ROWS_MAX = 4;
const FEW_NODES = 5;
const VALUE_COLUMNS = 16;
const NOTHING = '–';
const RAFT_FIELDS = ['term', html`voted<br>For`, html`next<br>Index`, html`match<br>Index`];

/** What differs from `before` is highlighted. `longestLog`: of all frames, so that columns stay in place. */
export function stateTables(frame: Frame, before: Frame, longestLog: number): Html {
  if (frame.nodes[0]?.raft) return logTable(frame, before, longestLog);
  return html`${ballotTable(frame, before)}${chosenValues(frame)}`;
}

function logTable(frame: Frame, before: Frame, longestLog: number): Html {
  const hidden = Math.max(0, ...frame.nodes.map(({ raft }) => (raft?.log.length ?? 0) - ENTRIES_MAX));
  const indexes = Array.from({ length: Math.min(longestLog, ENTRIES_MAX) }, (_, at) => hidden + at + 1);
  const rows = frame.nodes.map((node) =>
    row(node, [
      ...cells(raftFields(frame, node.id), raftFields(before, node.id)),
      ...indexes.map((index) => entry(node.raft, index)),
    ]),
  );
  return html`<table class="logs ${longestLog <= SHORT_LOG ? 'roomy' : ''}">${head([...RAFT_FIELDS, ...indexes])}${rows}</table>
${configurations(frame.nodes)}<small>Entries show their term. Filled: known as committed. ${leaderIn(frame.nodes) ?? 'A leader'} keeps nextIndex and matchIndex.</small>`;
}

/** Who uses which voters. Empty while all nodes vote. */
function configurations(nodes: readonly NodeView[]): readonly Html[] {
  if (nodes.every(({ joint, voters }) => joint === null && voters.length === nodes.length)) return [];
  const texts = nodes.map(({ joint, voters }) =>
    joint === null
      ? voters.join(' ') || 'none'
      : `old ${joint.oldVoters.join(' ')} and new ${joint.newVoters.join(' ')} (joint)`,
  );
  return [...new Set(texts)].map((text) => {
    const users = nodes.filter((_, at) => texts[at] === text).map(({ id }) => id);
    return html`<p>Voters known to ${users.join(', ')}: <b>${text}</b></p>`;
  });
}

function raftFields({ nodes }: Frame, id: string): readonly string[] {
  const raft = nodes.find((node) => node.id === id)?.raft;
  const leader = leaderIn(nodes);
  const progress = nodes.find((node) => node.id === leader)?.raft?.followers.find((each) => each.id === id);
  return [raft?.term, raft?.votedFor, progress?.nextIndex, progress?.matchIndex].map((value) =>
    String(value ?? NOTHING),
  );
}

function entry(raft: RaftView | null, index: number): Html {
  const term = raft?.log[index - 1];
  if (raft === null || term === undefined) return html`<td class="slot"></td>`;
  const command = index <= raft.snapshotIndex ? 'snapshot' : (raft.commands[index - 1] ?? '');
  // Without a command, an entry shows only its term, as in the figures of the paper.
  const caption = command === 'no-op' ? '' : html`<small title="${command}">${command}</small>`;
  return html`<td class="slot entry term-${term % TERM_COLOURS} ${index <= raft.commitIndex ? 'committed' : ''}"><b>${term}</b>${caption}</td>`;
}

/** For the key of the latest step: what the acceptors hold, and below that its latest ballots. */
function ballotTable(frame: Frame, before: Frame): Html {
  const key = latestKey(frame);
  const ids = frame.nodes.map(({ id }) => id);
  const held = (field: 'accepted' | 'promised'): Html => {
    const words = (each: Frame): readonly string[] =>
      ids.map((id) => acceptorWords(acceptorIn(each, id, key), shorten)[field]);
    return html`<tr class="held"><th>has ${field}</th>${cells(words(frame), words(before))}<td></td></tr>`;
  };
  const names = frame.nodes.map((node) => {
    const standing = standingOf(node, frame);
    return html`${node.id}${standing === '' ? '' : html`<small>${standing}</small>`}`;
  });
  const [table] = frame.ballots;
  const rows = table === undefined ? [] : ballotRows(table, ids, shorten);
  const notes = table === undefined ? [] : ballotNotes(table, rows, BALLOT_ROWS_MAX);
  const caption = key === null ? '' : html`<caption>Ballots for the key <b>${toPrintable(key)}</b></caption>`;
  return html`<table class="registers">${caption}${head([...names, ''])}${held('promised')}${held('accepted')}${reasonRows(notes, ids.length)}${rows.slice(-BALLOT_ROWS_MAX).map(ballotRow)}</table>`;
}

function ballotRow({ ballot, cells: answers, reasons, request, result }: BallotRow): Html {
  const detail = answers.length > FEW_NODES ? 2 : 1;
  const why = reasonRows(reasons, answers.length);
  return html`<tr><th>${ballot} ${request}</th>${answers.map(({ kind, texts }) => html`<td class="${kind}">${texts[detail]}</td>`)}<td class="${result ?? ''}">${result ?? ''}</td></tr>${why}`;
}

function reasonRows(reasons: readonly string[], nodeCount: number): readonly Html[] {
  return reasons.map((reason) => html`<tr class="reason"><td colspan="${nodeCount + 2}">${reason}</td></tr>`);
}

function shorten(value: string): string {
  return cut(value, VALUE_COLUMNS, '…');
}

function chosenValues(frame: Frame): Html {
  const keys = keysIn(frame);
  return html`<p class="values">${keys.length === 0 ? 'Nothing is chosen' : keys.map((key) => chosenValue(frame, key))}</p>`;
}

function chosenValue(frame: Frame, key: string): Html {
  const name = toPrintable(key);
  const values = new Map(frame.conflicts).get(key)?.map((value) => toPrintable(value));
  if (values !== undefined)
    return html`<span class="problem">${values.length} values are chosen for ${name}: ${listed(values)}</span>`;
  const value = new Map(frame.chosen).get(key);
  return value === undefined
    ? html`<span>Nothing is chosen for ${name}</span>`
    : html`<span class="chosen">Chosen: ${name} = ${toPrintable(value ?? 'none')}</span>`;
}

function head(names: readonly (string | number | Html)[]): Html {
  return html`<thead><tr><td></td>${names.map((name) => html`<th>${name}</th>`)}</tr></thead>`;
}

function row({ id, isUp, membership }: NodeView, content: readonly Html[]): Html {
  return html`<tr class="${isUp ? '' : 'down'}"><th>${id}${membership === 'voter' ? '' : html`<small>${membership}</small>`}</th>${content}</tr>`;
}

function cells(now: readonly string[], before: readonly string[]): readonly Html[] {
  return now.map((text, at) => html`<td class="${text === before[at] ? '' : 'changed'}">${text}</td>`);
}
