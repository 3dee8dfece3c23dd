/** The state of the nodes, laid out as in the papers: logs under Raft, and acceptors under Paxos. */
import { listed } from '../../../../base/text/count.js';
import { type Html, html } from '../../../../base/text/html.js';
import { toPrintable } from '../../../../base/text/printable.js';
import { type Frame, leaderIn, type NodeView, type RaftView } from '../../../../verify/sim/scenario/frame.js';

const ENTRIES_MAX = 16;
/** Logs up to this length leave room for wide entries. */
const SHORT_LOG = 6;
const TERM_COLOURS = 6;
const NOTHING = '–';
const RAFT_FIELDS = ['term', html`voted<br>For`, html`next<br>Index`, html`match<br>Index`];

/** What differs from `before` is highlighted. `longestLog`: of all frames, so that columns stay in place. */
export function stateTables(frame: Frame, before: Frame, longestLog: number): Html {
  if (frame.nodes[0]?.raft) return logTable(frame, before, longestLog);
  const keys = new Set(frame.nodes.flatMap(({ registers }) => registers.map(({ key }) => key)));
  return html`${(keys.size === 0 ? [null] : [...keys]).map((key) => registerTable(frame, before, key))}`;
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

/** `key` is null until the scenario uses one. */
function registerTable(frame: Frame, before: Frame, key: string | null): Html {
  const fields = ({ nodes }: Frame, id: string): readonly string[] => {
    const held = nodes.find((node) => node.id === id)?.registers.find((each) => each.key === key);
    return [
      held?.promised ?? NOTHING,
      held?.accepted ?? NOTHING,
      held?.accepted ? toPrintable(held.value ?? 'none') : NOTHING,
    ];
  };
  const rows = frame.nodes.map((node) => row(node, cells(fields(frame, node.id), fields(before, node.id))));
  return html`<table class="registers">${chosenCaption(frame, key)}${head(['promised ballot', 'accepted ballot', 'accepted value'])}${rows}</table>`;
}

function chosenCaption(frame: Frame, key: string | null): Html {
  if (key === null) return html`<caption>Nothing is chosen</caption>`;
  const name = toPrintable(key);
  const values = new Map(frame.conflicts).get(key)?.map((value) => toPrintable(value));
  if (values !== undefined)
    return html`<caption class="problem">${values.length} values are chosen for ${name}: ${listed(values)}</caption>`;
  const value = new Map(frame.chosen).get(key);
  return value === undefined
    ? html`<caption>Nothing is chosen for ${name}</caption>`
    : html`<caption class="chosen">Chosen: ${name} = ${toPrintable(value ?? 'none')}</caption>`;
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
