/** Turns one event into a timeline sentence; null for events that another event covers better. */
import { describesCutOff } from '../../../../contracts/faults/node-fault.js';
import { describeEvent, describeFaults } from '../../../../contracts/trace/describe-event.js';
import type { ClusterEvent } from '../../../../contracts/trace/events.js';
import { registerText } from '../../../../contracts/trace/register-text.js';
import { listed } from './listed.js';
import type { Account, SentenceParts, Tone } from './timeline-entry.js';

type Draft = Pick<Account, 'kind' | 'key' | 'tone' | 'toText'> &
  Partial<Pick<Account, 'names' | 'refusals' | 'isMain' | 'lost' | 'found'>>;

export function storyOf(event: ClusterEvent): Account | null {
  const draft = draftOf(event);
  const { node, time: timeMs } = event;
  const nothing = { names: [], refusals: [], isMain: true, lost: null, found: null };
  return draft === null ? null : { ...nothing, ...draft, timeMs, orderMs: timeMs, node, reporter: node };
}

function draftOf(event: ClusterEvent): Draft | null {
  switch (event.type) {
    case 'commitAdvanced':
    case 'operationsChosen':
    case 'termAdvanced':
      return null;
    case 'electionStarted':
      return election(event.node, campaignTerm(event), event.preVote, { isMain: true });
    case 'voteReceived':
      return event.voter === event.node
        ? null
        : election(event.node, campaignTerm(event), event.preVote, vote(event.voter, event.granted));
    case 'voteAnswered':
      return event.preVote || event.candidate === event.node
        ? null
        : election(event.candidate, event.term, false, vote(event.node, event.granted));
    case 'roleChanged':
      return roleChange(event);
    case 'leaderChanged':
      return leaderChange(event);
    case 'peerUp':
      return {
        ...shared(event, 'up', event.peer, 'quiet', (names) => `${listed(names)} connected to ${event.peer}`),
        found: event.peer,
      };
    case 'peerDown':
      return {
        ...shared(
          event,
          'down',
          event.peer,
          'trouble',
          (names) => `${listed(names)} lost contact with ${event.peer}`,
        ),
        lost: event.peer,
      };
    case 'configurationChanged':
      return members(event, 'quiet', 'in force on');
    case 'configurationCommitted':
      // What follows a joint configuration is committed a moment later.
      return event.configuration.votersOutgoing.length > 0 ? null : members(event, 'good', 'committed by');
    case 'ballotConflict':
      return conflict(event);
    case 'faultsChanged':
      return faultChange(event);
    case 'nodeStopping':
      return { ...plain(event, 'trouble'), lost: event.node };
    case 'collectionEnded':
      return plain(event, event.succeeded ? 'good' : 'trouble');
    default:
      return plain(event, TONES[event.type] ?? 'quiet');
  }
}

const TONES: Readonly<Partial<Record<ClusterEvent['type'], Tone>>> = {
  nodeStarted: 'good',
  entriesDiscarded: 'trouble',
  transferStarted: 'election',
  transferEnded: 'election',
  snapshotInstalled: 'good',
  recoveryStarted: 'trouble',
  recoveryEnded: 'good',
};

/** The term of the election: a pre-vote runs in the current term and asks about the next one. */
function campaignTerm({ preVote, term }: { readonly preVote: boolean; readonly term: number }): number {
  return preVote ? term + 1 : term;
}

function vote(voter: string, isGranted: boolean): Pick<Draft, 'isMain' | 'names' | 'refusals'> {
  return { isMain: false, [isGranted ? 'names' : 'refusals']: [voter] };
}

/**
 * One node's election or pre-vote in one term. The candidate and its voters all report it under the same key.
 */
function election(
  candidate: string,
  term: number,
  isPreVote: boolean,
  more: Pick<Draft, 'isMain' | 'names' | 'refusals'>,
): Draft {
  const kind = isPreVote ? 'pre-vote' : 'election';
  const toText = isPreVote ? preVoteText(candidate, term) : electionText(candidate, term);
  return {
    kind,
    key: `${kind} ${candidate} ${term}`,
    tone: isPreVote ? 'quiet' : 'election',
    toText,
    ...more,
  };
}

function electionText(candidate: string, term: number): Account['toText'] {
  return ({ hasMain, names, refusals }) => {
    if (!hasMain) return answersText(`${candidate} a vote in term ${term}`, { names, refusals });
    const yes = names.length === 0 ? '' : `; votes: ${names.join(', ')}`;
    const no = refusals.length === 0 ? '' : `; refused: ${refusals.join(', ')}`;
    return `${candidate} ran for leader in term ${term}${yes}${no}`;
  };
}

function preVoteText(candidate: string, term: number): Account['toText'] {
  return ({ hasMain, names, refusals }) => {
    if (!hasMain) return answersText(`${candidate} a pre-vote for term ${term}`, { names, refusals });
    const yes = names.length === 0 ? '' : `; granted: ${names.join(', ')}`;
    const no = refusals.length === 0 ? '' : `; refused: ${refusals.join(', ')}`;
    return `${candidate} started a pre-vote for term ${term}${yes}${no}`;
  };
}

/** Votes that arrived too late for the sentence about the election, or whose election was not reported. */
function answersText(vote: string, { names, refusals }: Pick<SentenceParts, 'names' | 'refusals'>): string {
  const yes = names.length === 0 ? [] : [`${listed(names)} granted ${vote}`];
  const no = refusals.length === 0 ? [] : [`${listed(refusals)} refused ${vote}`];
  return [...yes, ...no].join('; ');
}

function roleChange(event: Extract<ClusterEvent, { type: 'roleChanged' }>): Draft | null {
  const { node, term, from, to, reason } = event;
  if (to === 'leader') return leadership(node, term, { isMain: true });
  if (from === 'leader') {
    const toText = (): string => `${node} stepped down: ${reason}`;
    return { kind: 'resigned', key: `resigned ${node} ${term}`, tone: 'trouble', lost: node, toText };
  }
  return null;
}

function leadership(leader: string, term: number, more: Pick<Draft, 'isMain' | 'names'>): Draft {
  const toText = ({ hasMain, leaderlessMs, names }: SentenceParts): string => {
    const follow = names.length === 1 ? 'follows' : 'follow';
    if (!hasMain) return `${listed(names)} ${follow} ${leader} in term ${term}`;
    const gap = leaderlessMs === null ? '' : ` after ${Math.round(leaderlessMs)} ms without a leader`;
    return `${leader} leads term ${term}${gap}${names.length === 0 ? '' : `; ${listed(names)} ${follow}`}`;
  };
  const tone = more.isMain ? 'leader' : 'quiet';
  return { kind: 'leader', key: `leader ${leader} ${term}`, tone, toText, ...more };
}

function leaderChange(event: Extract<ClusterEvent, { type: 'leaderChanged' }>): Draft | null {
  const { node, leader, term } = event;
  if (leader === null) {
    return shared(
      event,
      'leaderless',
      term,
      'trouble',
      (names) => `${listed(names)} ${names.length === 1 ? 'has' : 'have'} no leader in term ${term}`,
    );
  }
  if (leader === node) return null;
  return leadership(leader, term, { isMain: false, names: [node] });
}

/** Conflicts are frequent, so those between the same two nodes share a sentence; `names` holds the keys. */
function conflict({ key, node, winner }: Extract<ClusterEvent, { type: 'ballotConflict' }>): Draft {
  const victor = winner?.nodeId ?? null;
  return {
    kind: 'conflict',
    key: `conflict ${node} ${victor}`,
    tone: 'election',
    names: [registerText(key)],
    toText: ({ names: keys }) =>
      victor === null
        ? `${node} lost rounds to garbage collection (${keysText(keys)})`
        : `${node} lost rounds to higher ballots from ${victor} (${keysText(keys)})`,
  };
}

const KEYS_LISTED_MAX = 3;

/** As in `key a` or `keys a, b, c and 4 more`. */
function keysText(keys: readonly string[]): string {
  const more = keys.length - KEYS_LISTED_MAX;
  const shown = more <= 1 ? keys : [...keys.slice(0, KEYS_LISTED_MAX), `${more} more`];
  return `${keys.length === 1 ? 'key' : 'keys'} ${listed(shown)}`;
}

/** As in `joint voters n1, n2, n4 + n1, n2, n3, learner n5 in force on n1 and n2`: the news first, in case the end is cut off. */
function members(
  event: Extract<ClusterEvent, { type: 'configurationChanged' | 'configurationCommitted' }>,
  tone: Tone,
  what: string,
): Draft {
  const { learners, voters, votersOutgoing } = event.configuration;
  const isJoint = votersOutgoing.length > 0;
  const text = [
    isJoint
      ? `joint voters ${voters.join(', ')} + ${votersOutgoing.join(', ')}`
      : `voters ${voters.join(', ')}`,
    ...(learners.length === 0
      ? []
      : [`${learners.length === 1 ? 'learner' : 'learners'} ${learners.join(', ')}`]),
  ].join(', ');
  return shared(event, event.type, text, tone, (names) => `${text} ${what} ${listed(names)}`);
}

/** Nodes that a fault affects in the same way share a sentence. */
function faultChange(event: Extract<ClusterEvent, { type: 'faultsChanged' }>): Draft {
  const { faults, node } = event;
  const text = describeFaults(faults);
  // Each text is a kind of its own: the end of a fault comes between its beginning and the next one.
  return {
    ...shared(
      event,
      text,
      '',
      faults.length === 0 ? 'good' : 'trouble',
      (names) => `${listed(names)} ${names.length === 1 ? 'has' : 'have'} ${text}`,
    ),
    lost: faults.some(describesCutOff) ? node : null,
    found: faults.length === 0 ? node : null,
  };
}

/** An event that several nodes report, each for itself; one sentence lists them all. */
function shared(
  event: ClusterEvent,
  kind: string,
  subject: string | number,
  tone: Tone,
  toText: (names: readonly string[]) => string,
): Draft {
  const key = `${kind} ${subject}`;
  return { kind, key, tone, names: [event.node], toText: ({ names }) => toText(names) };
}

function plain(event: ClusterEvent, tone: Tone): Draft {
  const { node, sequence, time, type } = event;
  return { kind: type, key: `${type} ${node} ${time} ${sequence}`, tone, toText: () => describeEvent(event) };
}
