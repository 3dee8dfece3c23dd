/** Turns one event into a timeline sentence; null for events that another event covers better. */

import { listed } from '../../../../base/text/count.js';
import { describesCutOff } from '../../../../contracts/faults/node-fault.js';
import {
  describeConfiguration,
  describeEvent,
  describeFaults,
} from '../../../../contracts/trace/describe-event.js';
import { eventTone } from '../../../../contracts/trace/event-tone.js';
import type { ClusterEvent } from '../../../../contracts/trace/events.js';
import { registerText } from '../../../../contracts/trace/register-text.js';
import type { Account, SentenceParts, Tone } from './timeline-entry.js';

type Draft = Pick<Account, 'kind' | 'key' | 'tone' | 'toText'> &
  Partial<Pick<Account, 'names' | 'refusals' | 'isMain' | 'lost' | 'found' | 'noticed'>>;

/** How long a node may accept connections before it reports its start. */
const STARTING_MS_MAX = 2000;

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
      return election(event, event.node, { isMain: true });
    case 'voteReceived':
      return event.voter === event.node
        ? null
        : election(event, event.node, vote(event.voter, event.granted));
    case 'voteAnswered':
      return event.preVote || event.candidate === event.node
        ? null
        : election(event, event.candidate, vote(event.node, event.granted));
    case 'roleChanged':
      return roleChange(event);
    case 'leaderChanged':
      if (event.leader === null) return shared(event, 'leaderless', event.term, 'trouble');
      return event.leader === event.node ? null : leadership(event, { isMain: false, names: [event.node] });
    case 'peerUp':
      return { ...shared(event, 'up', event.peer, 'quiet'), found: event.peer };
    case 'peerDown':
      return { ...shared(event, 'down', event.peer, 'trouble'), lost: event.peer };
    case 'configurationChanged':
      return members(event, 'quiet', 'in force on');
    case 'configurationCommitted':
      // What follows a joint configuration is committed a moment later.
      return event.configuration.votersOutgoing.length > 0 ? null : members(event, 'good', 'committed by');
    case 'ballotConflict':
      return conflict(event);
    case 'faultsChanged':
      return faultChange(event);
    case 'nodeStarted':
      return {
        ...plain(event, 'good'),
        noticed: { afterMs: event.time - STARTING_MS_MAX, mayHaveLed: false },
      };
    case 'nodeStopping':
      return { ...plain(event, 'stop'), lost: event.node };
    default:
      return plain(event, TONES[eventTone(event)]);
  }
}

const TONES = { good: 'good', bad: 'trouble', change: 'election', plain: 'quiet', quiet: 'quiet' } as const;

function vote(voter: string, isGranted: boolean): Pick<Draft, 'isMain' | 'names' | 'refusals'> {
  return { isMain: false, [isGranted ? 'names' : 'refusals']: [voter] };
}

/**
 * One node's election or pre-vote in one term. The candidate and its voters all report it under the same key.
 */
function election(
  event: Extract<ClusterEvent, { preVote: boolean }>,
  candidate: string,
  more: Pick<Draft, 'isMain' | 'names' | 'refusals'>,
): Draft {
  const { preVote } = event;
  // A pre-vote runs in the current term and asks about the next one.
  const term = preVote ? event.term + 1 : event.term;
  const asked = `${candidate} a ${preVote ? 'pre-vote for' : 'vote in'} term ${term}`;
  const toText = ({ hasMain, names, refusals }: SentenceParts): string => {
    if (!hasMain) return answersText(asked, { names, refusals });
    const yes = names.length === 0 ? '' : `; ${preVote ? 'granted' : 'votes'}: ${names.join(', ')}`;
    const no = refusals.length === 0 ? '' : `; refused: ${refusals.join(', ')}`;
    return `${describeEvent({ ...event, type: 'electionStarted', node: candidate })}${yes}${no}`;
  };
  const kind = preVote ? 'pre-vote' : 'election';
  return { kind, key: `${kind} ${candidate} ${term}`, tone: preVote ? 'quiet' : 'election', toText, ...more };
}

/** Votes that arrived too late for the sentence about the election, or whose election was not reported. */
function answersText(vote: string, { names, refusals }: Pick<SentenceParts, 'names' | 'refusals'>): string {
  const yes = names.length === 0 ? [] : [`${listed(names)} granted ${vote}`];
  const no = refusals.length === 0 ? [] : [`${listed(refusals)} refused ${vote}`];
  return [...yes, ...no].join('; ');
}

function roleChange(event: Extract<ClusterEvent, { type: 'roleChanged' }>): Draft | null {
  const { node, term, from, to } = event;
  if (to === 'leader') return leadership({ ...event, type: 'leaderChanged', leader: node }, { isMain: true });
  if (from !== 'leader') return null;
  return { ...plain(event, 'trouble'), kind: 'resigned', key: `resigned ${node} ${term}`, lost: node };
}

function leadership(
  event: Extract<ClusterEvent, { type: 'leaderChanged' }>,
  more: Pick<Draft, 'isMain' | 'names'>,
): Draft {
  const { leader, node, term } = event;
  const toText = ({ hasMain, leaderless, names }: SentenceParts): string => {
    if (!hasMain) return describeEvent(event, names);
    const bound = leaderless?.isLowerBound ? 'at least ' : '';
    const gap = leaderless === null ? '' : ` (${bound}${Math.round(leaderless.ms)} ms without a leader)`;
    const followers = `; ${listed(names)} ${names.length === 1 ? 'follows' : 'follow'}`;
    return `${describeEvent({ ...event, node: leader ?? node })}${gap}${names.length === 0 ? '' : followers}`;
  };
  const tone = more.isMain ? 'leader' : 'quiet';
  return { kind: 'leader', key: `leader ${leader} ${term}`, tone, toText, ...more };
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
        ? `${node} lost rounds: its ballots were rejected (${keysText(keys)})`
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

/** As in `voters n1, n2, n4: in force on n1 and n2`: the news first, in case the end is cut off. */
function members(
  event: Extract<ClusterEvent, { type: 'configurationChanged' | 'configurationCommitted' }>,
  tone: Tone,
  what: string,
): Draft {
  const text = describeConfiguration(event.configuration);
  return shared(event, event.type, text, tone, (names) => `${text}: ${what} ${listed(names)}`);
}

/** Nodes that a fault affects in the same way share a sentence. */
function faultChange(event: Extract<ClusterEvent, { type: 'faultsChanged' }>): Draft {
  const { faults, node } = event;
  // Each text is a kind of its own: the end of a fault comes between its beginning and the next one.
  return {
    ...shared(event, describeFaults(faults), '', faults.length === 0 ? 'good' : 'trouble'),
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
  toText = (names: readonly string[]): string => describeEvent(event, names),
): Draft {
  const key = `${kind} ${subject}`;
  return { kind, key, tone, names: [event.node], toText: ({ names }) => toText(names) };
}

function plain(event: ClusterEvent, tone: Tone): Draft {
  const { node, sequence, time, type } = event;
  return { kind: type, key: `${type} ${node} ${time} ${sequence}`, tone, toText: () => describeEvent(event) };
}
