/** Says what a finding means, and what to do about it. */

import { formatNumber, listed } from '../../../base/text/count.js';
import { durationText } from '../../../base/text/duration.js';
import { cut } from '../../../base/text/span.js';
import { FLOOD_MESSAGES_MAX, FOLDER_VARIABLE, LINE_LENGTH_MAX } from '../../../verify/lab/plan.js';
import type { ReportedFinding } from '../../../verify/lab/reported-finding.js';
import type { Breach, Lapse, Mistake, Position, Stall } from '../../../verify/lab/rules/finding.js';
import { answerAdvice, lackAdvice, STALL_ADVICE, snapshotAdvice, standingLines } from './advice.js';
import { CLAUSES, explainLapse } from './lapse-texts.js';
import { RULE_TEXTS } from './rule-texts.js';
import { suspectText } from './suspect-texts.js';

const LINE_WIDTH_MAX = 200;
const SEEN_MAX = 8;

/** Its texts may have a program's own output, which is not yet safe to print. */
export interface Explanation {
  readonly title: string;
  readonly what: string;
  /** Lines that belong after `what`, such as the output that it speaks of. */
  readonly lines?: readonly string[];
  /** Empty if the evidence supports none. */
  readonly advice: string;
  readonly section?: string;
  readonly lesson?: string;
}

export function explain(finding: ReportedFinding, nodes: number): Explanation {
  const usual = explainKind(finding, nodes);
  const explanation = { ...usual, ...suspectText(finding, usual.what) };
  // An exception ends the process, or only the thread that would have answered.
  const isUnanswered =
    finding.kind === 'crash' || (finding.kind === 'no-service' && !finding.diagnosis?.cause);
  return isUnanswered && finding.test === 'missing-key'
    ? { ...explanation, advice: `lab was asking for a key that does not exist. ${CLAUSES.missing}` }
    : explanation;
}

function explainKind(finding: ReportedFinding, nodes: number): Explanation {
  if ('seen' in finding) return withDiagnosis(explainStall(finding), finding);
  const node = finding.witness ?? 'A node';
  if (isMistake(finding)) {
    const [what, advice] = mistakeText(finding);
    const lines = 'line' in finding ? [cut(finding.line, LINE_WIDTH_MAX, '…')] : [];
    return {
      title: MISTAKE_TITLES[finding.kind],
      what: `${node} ${what}`,
      lines,
      advice: finding.restarts.length > 0 ? `${advice} ${AFTER_KILL}` : advice,
    };
  }
  if (!isBreach(finding)) {
    const lapse = explainLapse(finding, node);
    return { ...lapse, advice: `${lapse.advice} ${lackAdvice(finding)}`.trim() };
  }
  const { advice, ...rule } = RULE_TEXTS[finding.kind];
  const own =
    finding.kind === 'linearizable'
      ? answerAdvice(finding)
      : (snapshotAdvice(finding) ?? majorityAdvice(finding, nodes, advice));
  const lack = lackAdvice(finding);
  const usual = finding.kind === 'linearizable' && lack !== '' ? '' : advice;
  const all = `${restartAdvice(finding) ?? own ?? usual} ${lack}`.trim();
  return { ...rule, what: breachText(finding, node, nodes), advice: all };
}

function majorityAdvice(breach: Breach, nodes: number, usual: string): string | null {
  const counted = 'voters' in breach ? breach.voters : 'holders' in breach ? breach.holders : [];
  return counted.length * 2 === nodes
    ? `Half is no majority: of ${nodes} nodes, it takes ${counted.length + 1}. ${usual}`
    : null;
}

function withDiagnosis(stall: Explanation, finding: ReportedFinding): Explanation {
  const { diagnosis } = finding;
  if (diagnosis === null) return stall;
  const told = { ...stall, ...(diagnosis.cause !== null && STALL_ADVICE[diagnosis.cause]) };
  const lines = [...(stall.lines ?? []), ...standingLines(diagnosis)];
  return { ...told, lines, advice: `${told.advice} ${lackAdvice(finding)}`.trim() };
}

function isMistake(finding: Breach | Mistake | Lapse): finding is Mistake {
  return finding.kind in MISTAKE_TITLES;
}

function isBreach(finding: Breach | Lapse): finding is Breach {
  return finding.kind in RULE_TEXTS;
}

function restartAdvice({ fault, restarts }: ReportedFinding): string | null {
  const names = [...new Set(restarts.map(({ node }) => node))];
  if (names.length === 0) return null;
  const restarted = `${listed(names)} ${names.length === 1 ? 'was' : 'were'} killed and restarted in between`;
  const duty =
    'Figure 2 has a node save currentTerm, votedFor and its log before it sends anything that depends on them, and load them when it starts.';
  // Without a fault of lab's own, the user has killed the node in the dashboard.
  const remedy = fault === null ? 'pause nodes instead of killing them' : 'leave kill out of --faults';
  return restarts.some(({ hasStored }) => hasStored)
    ? `${restarted}, so check what is stored. ${duty}`
    : `${restarted}, and had stored nothing in the folder that $${FOLDER_VARIABLE} names. ${duty} Until yours does, ${remedy}.`;
}

const entryText = ({ index, term }: Position): string => `entry ${index} of term ${term}`;
const endText = (last: Position): string => (last.term > 0 ? `ends with ${entryText(last)}` : 'is empty');

function breachText(breach: Breach, node: string, nodes: number): string {
  const of = (some: readonly string[]): string =>
    `${some.length} of ${nodes} nodes (${listed(some.toSorted())})`;
  switch (breach.kind) {
    case 'term-grows':
      return `${node} was in term ${breach.earlierTerm}, and later sent a message in term ${breach.term}.`;
    case 'refuse-old-term':
      return `${node} was already in term ${breach.earlierTerm}, but said yes to a request of term ${breach.term}.`;
    case 'one-vote': {
      const [first, second] = [breach.first, breach.second].map((one) =>
        one === node ? 'itself, by standing,' : one,
      );
      return `In term ${breach.term}, ${node} voted for ${first} and then for ${second?.replace(/,$/, '')}. That can give a term two leaders.`;
    }
    case 'elected-by-majority':
      return `${node} acted as the leader of term ${breach.term}. But in that term it had the votes of only ${of(breach.voters)}.`;
    case 'one-leader':
      return `Both ${breach.other} and ${node} acted as the leader of term ${breach.term}.`;
    case 'up-to-date-vote':
      return `${node} voted for ${breach.candidate}, whose log ${endText(breach.last)}. But ${node} had acknowledged ${entryText(breach.entry)}. As the leader, ${breach.candidate} would overwrite it.`;
    case 'append-matches':
      return `${node} accepted an AppendEntries that continues after ${entryText(breach.entry)}. But that entry had never been delivered to it.`;
    case 'keep-acknowledged': {
      const later =
        breach.last === null
          ? 'refused an AppendEntries of the same leader that continues after this entry'
          : `said that its log ${endText(breach.last)}`;
      return `${node} acknowledged ${entryText(breach.entry)}, and later ${later}. The leader may have committed the entry because of that acknowledgement.`;
    }
    case 'entries-from-leaders':
      return `${node} said that its log has ${entryText(breach.entry)}. But it did not lead that term, and had not accepted such an entry from any leader.`;
    case 'commit-by-majority':
      return `As the leader of term ${breach.term}, ${node} announced the commit index ${breach.index}. But the replies that it had got show that entry on at most ${of(breach.holders)}.`;
    case 'commit-own-term':
      return `As the leader of term ${breach.term}, ${node} announced the commit index ${breach.index}, which is an entry of an older term. A majority has it, but Figure 8 shows that such an entry can still be overwritten.`;
    case 'keep-committed':
      return `${breach.committer} had committed entry ${breach.entry.index} in term ${breach.committedIn}. As a later leader, ${node} has another entry at that index, one of term ${breach.entry.term}.`;
    case 'linearizable':
      return `${node} answered "${breach.request}" with "${breach.answer}". No order of the requests for key ${breach.key} explains that, given the answers that clients had got before.`;
  }
}

const AFTER_KILL =
  'This node had been killed and restarted. A kill can come in the middle of a write, so write a new file and rename it, or skip a last record that is incomplete.';

const NO_INIT = {
  none: 'Read a line from stdin, and write the reply as one line to stdout. Flush stdout after each message. If the command compiles your program first, build it before, and run the result.',
  buffered:
    'The reply appeared only when the input ended. So it was waiting in a buffer, or the program reads all input before it answers. Read one line at a time, and flush stdout after each message, as with print(line, flush=True) in Python.',
  unfinished: 'The node wrote something, but no line break after it. End each message with one.',
};

const MISTAKE_TITLES: Readonly<Record<Mistake['kind'], string>> = {
  'no-init': 'No answer to init',
  'not-a-message': 'A line on stdout is no message',
  'long-line': 'A line is too long',
  flood: 'A node floods the network',
  crash: 'A node has ended',
  'old-state': 'A node begins with an old log',
  'unknown-address': 'A message goes to nobody',
  'reply-to-nobody': 'A reply answers no request',
  'wrong-reply': 'A reply has the wrong type',
};

/** `what` continues the name of the node. */
function mistakeText(mistake: Mistake): readonly [what: string, advice: string] {
  switch (mistake.kind) {
    case 'no-init':
      return [`sent no init_ok within ${durationText(mistake.waitedMs)}.`, NO_INIT[mistake.output]];
    case 'not-a-message':
      return mistake.lacks === 'json'
        ? [
            'wrote a line that is not one JSON object:',
            'stdout is only for messages, one on each line. Write everything else to stderr. If several threads send, let each write its whole line under a lock.',
          ]
        : [
            `wrote a message without a valid "${mistake.lacks}":`,
            'A message has the texts "src" and "dest", and an object "body" with the text "type".',
          ];
    case 'long-line':
      return [
        `wrote more than ${LINE_LENGTH_MAX / 2 ** 20} MiB without a line break.`,
        'End each message with a line break, and send a long log in parts.',
      ];
    case 'flood':
      return [
        `sent more than ${formatNumber(FLOOD_MESSAGES_MAX)} messages almost without a pause.`,
        'Look for a timer that is not reset, or a reply that is answered with further messages.',
      ];
    case 'crash':
      return [
        mistake.signal === null ? `exited with code ${mistake.code}.` : `was ended by ${mistake.signal}.`,
        'A node must keep running and reading stdin, whatever message arrives.',
      ];
    case 'old-state':
      return [
        'had entries before any leader was elected, probably from an earlier test or run.',
        `Keep its files in the folder that $${FOLDER_VARIABLE} names, which is empty in each test, and move the old ones out of the way.`,
      ];
    case 'unknown-address':
      return [
        `sent a message to "${cut(mistake.to, 40, '…')}", which is neither a node nor a client:`,
        "Send to one of the node_ids of init, or to the src of a request. Maelstrom's services, such as lin-kv, do not exist here.",
      ];
    case 'reply-to-nobody':
      return [
        `sent ${mistake.to} a reply that names none of its requests:`,
        'Copy the msg_id of the request into in_reply_to, and send the reply to the src of that request.',
      ];
    case 'wrong-reply':
      return [
        `answered ${mistake.request} with:`,
        `The reply to ${mistake.request} has the type ${mistake.request}_ok. If this is the result of another request, a later leader may have put another entry at the index that the client waits for.`,
      ];
  }
}

function explainStall({ away = [], kind, request, seen, waitedMs }: Stall): Explanation {
  const time = durationText(waitedMs);
  const sent = seen.length === 0 ? 'The nodes sent nothing in that time.' : 'In that time, the nodes sent:';
  const lines = seen
    .slice(0, SEEN_MAX)
    .map(({ count, what }) => `${formatNumber(count).padStart(6)}  ${cut(what, 68, '…')}`);
  const told = (title: string, what: string, advice: string, lesson: string): Explanation => ({
    title,
    what: `${what} ${sent}`,
    lines,
    advice,
    lesson,
  });
  switch (kind) {
    case 'no-leader':
      return told(
        'No leader is elected',
        `No node sent AppendEntries within ${time}, and no write succeeded.`,
        'A follower that hears from no leader for a random time sends RequestVote to the others. With the votes of a majority, its own included, it leads and sends AppendEntries at intervals (section 5.2). Keep exactly one election timer, and start it again with a new random time whenever it fires, since votes can split.',
        'election',
      );
    case 'no-service':
      return told(
        'Clients are not served',
        `No ${request} succeeded within ${time}, through any node.`,
        `The leader appends the request to its log, and replicates it. Once the entry is committed, it applies it, and answers the client with ${request}_ok (section 5.3).`,
        'election',
      );
    case 'no-failover':
      return told(
        'A lost leader is not replaced',
        `The leader was away, and the others elected no new one within ${time}.`,
        '',
        'split-vote',
      );
    case 'no-progress':
      return told(
        'A majority does not serve',
        `Only ${listed(away.toSorted())} ${away.length === 1 ? 'was' : 'were'} away, but no ${request} succeeded within ${time}.`,
        'Any majority of the nodes must have the data, and serve without the others (section 2).',
        'election',
      );
    case 'no-recovery':
      return told(
        'The cluster does not recover',
        `All faults had ended, but no ${request} succeeded within ${time}.`,
        '',
        'log-repair',
      );
  }
}
