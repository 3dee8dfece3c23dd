/** The words and steps that aimed faults share. */
import type { Message, MessageEvent } from '../reader/events.js';
import type { Idleness } from '../rules/finding.js';
import { Missed } from '../scores.js';
import type { Driver } from './driver.js';

/** The cluster as an aimed fault finds it: whole and idle. Once it has served, every node has its last write. */
export interface Scene {
  readonly leader: string;
  readonly term: number;
  /** In random order. */
  readonly followers: readonly [string, string, ...string[]];
  readonly majority: number;
}

/** Whatever a leader sends to its followers. */
export const isFromLeader = ({ reading: { kind } }: Message): boolean =>
  kind === 'append' || kind === 'snapshot';
export const isVoteRequest = ({ reading }: Message): boolean => reading.kind === 'requestVote';
export const isVote = ({ reading }: Message): boolean => reading.kind === 'vote';
export const isGrant = ({ reading }: Message): boolean => reading.kind === 'vote' && reading.isYes !== false;
export const isPreGrant = ({ reading }: Message): boolean =>
  reading.kind === 'preVoteReply' && reading.isYes !== false;
export const isAppendReply = ({ reading }: Message): boolean => reading.kind === 'appendReply';
export const isAck = ({ reading }: Message): boolean =>
  reading.kind === 'appendReply' && reading.isYes !== false;

/** A request for a vote, or for a pre-vote. */
export const isCampaign = (message: Message): boolean =>
  isVoteRequest(message) || message.reading.kind === 'preVote';

export const touches = ({ from, to }: Message, nodes: readonly string[]): boolean =>
  nodes.includes(from) || nodes.includes(to);

export const hasEntries = ({ reading }: Message): boolean =>
  reading.kind === 'append' && reading.entryTerms?.length !== 0;

export const acksEntries = (message: Message): boolean =>
  isAck(message) && message.answers.some((one) => hasEntries(one.message));

export const termOf = ({ reading }: Message): number => ('term' in reading ? (reading.term ?? 0) : 0);

/** Whether it asks a node that has already voted for another in this term. What such a node answers is the subject of `two-candidates`. */
export function asksSpentVoter({ run }: Driver, request: Message): boolean {
  const isOtherVote = (message: Message): boolean =>
    message.from === request.to &&
    termOf(message) === termOf(request) &&
    (isVoteRequest(message) || (isGrant(message) && message.to !== request.from));
  return (
    isVoteRequest(request) && run.recent.some((event) => event.type === 'sent' && isOtherVote(event.message))
  );
}

export function leaderAfter(
  driver: Driver,
  term: number,
): Promise<{ readonly node: string; readonly term: number }> {
  const { pace } = driver.run;
  return driver.need(() => (pace.leader?.term ?? term) > term && pace.leader, 2 * driver.patienceMs);
}

/** Delivers a message that is held, and waits for the receiver's reply of this sort. */
export function ask(
  driver: Driver,
  request: Message,
  isAnswer: (message: Message) => boolean,
  keeps = false,
): Promise<Message> {
  const fits = (message: Message): boolean =>
    message.from === request.to && message.to === request.from && isAnswer(message);
  return driver.next(fits, () => driver.run.network.release([request], keeps));
}

/** Delivers a request that is held, and gives its receiver time to reply. Some programs ignore what they would refuse. */
export function offer(driver: Driver, request: Message): Promise<boolean> {
  return driver.watching((events) => {
    driver.run.network.release([request]);
    const isReply = ({ message }: MessageEvent): boolean =>
      message.answers.some((one) => one.message === request);
    return driver.until(() => events.some(isReply), driver.answerMs);
  });
}

/** Reports a node that has acknowledged a write while it was cut off, and throws. */
export function failUnreplicated(driver: Driver, node: string, key: number): void {
  // The loss of that write says more.
  driver.run.checkHistory();
  const evidence = driver.run.judge.history.lastWrite(node, key);
  driver.fail({ kind: 'unreplicated', node, cause: 'cut-off', evidence });
}

/** Throws `Missed` unless the program has elections that can be read. Other protocols need not elect when Raft must. */
export function needElections({ run: { pace } }: Driver): void {
  if (pace.leader === null || !pace.hasCandidates) throw new Missed('not-raft');
}

/** Reports a finding and throws unless one of the nodes stands in a term after `term`, or sends something that may mean that. */
export async function demandCampaign(
  driver: Driver,
  nodes: readonly string[],
  cause: Idleness,
  evidence: readonly MessageEvent[],
  term = 0,
): Promise<void> {
  const sinceMs = driver.run.nowMs;
  const isSign = ({ message, type }: MessageEvent): boolean => {
    if (type !== 'sent' || !nodes.includes(message.from)) return false;
    const { kind } = message.reading;
    // A node that has won in the meantime has no reason to stand.
    return kind === 'requestVote'
      ? termOf(message) > term
      : kind === 'preVote' || kind === 'unread' || isFromLeader(message);
  };
  if (await driver.watching((events) => driver.endure(() => events.some(isSign)))) return;
  driver.fail({
    kind: 'no-candidate',
    node: nodes[0] ?? null,
    cause,
    waitedMs: driver.run.nowMs - sinceMs,
    evidence,
  });
}
