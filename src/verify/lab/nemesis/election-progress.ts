/** Tests that elections begin when they must, end, and do not begin otherwise. None needs a log. */
import type { Message, MessageEvent } from '../reader/events.js';
import { Missed } from '../scores.js';
import {
  demandCampaign,
  isCampaign,
  isFromLeader,
  isVoteRequest,
  needElections,
  type Scene,
  termOf,
  touches,
} from './aiming.js';
import type { Driver } from './driver.js';

/** A leader is stable after this many election timeouts, and as many heartbeats. */
const TENURE_TIMEOUTS = 4;
/** One election too many may be bad luck. This many in a row, on a machine that keeps up, are not. */
const OVERTHROWS_MAX = 6;
const SPLITS_MAX = 8;
/** Threads may still send a few messages of a leader that has stepped down. */
const IGNORED_NEWS_MAX = 10;
/** The latency of an ordinary network between cities. */
const SPLIT_DELAY_MS = 40;

/** Without faults and requests, a leader stays in office. */
export async function stableLeader(driver: Driver): Promise<void> {
  needElections(driver);
  const { run } = driver;
  // Elections that begin too early would shorten the estimate.
  const { electionMs } = driver;
  const tenureMs = (): number => TENURE_TIMEOUTS * Math.max(electionMs, driver.heartbeatMs);
  await driver.watching(async (events) => {
    for (let [tries, overthrows] = [0, 0]; tries < 2 * OVERTHROWS_MAX; tries += 1) {
      const { node: leader = '', term = 0 } = run.pace.leader ?? {};
      const sinceMs = run.nowMs;
      const challenge = (): MessageEvent | undefined =>
        events.find(({ message }) => isVoteRequest(message) && termOf(message) > term);
      // Among many short tenures, one may last by luck.
      await driver.until(challenge, () => (overthrows === 0 ? 1 : 2) * tenureMs());
      const request = challenge();
      if (request === undefined) return;
      if (run.clock.delayedMs(sinceMs, electionMs / 4) === 0) overthrows += 1;
      if (overthrows === OVERTHROWS_MAX) {
        const node = request.message.from;
        const beats = events.filter(
          ({ message, order, type }) =>
            type === 'delivered' &&
            order < request.order &&
            message.to === node &&
            isFromLeader(message) &&
            termOf(message) === term,
        );
        const silenceMs = request.atMs - (beats.at(-1)?.atMs ?? sinceMs);
        const cause =
          node === leader ? 'leader' : beats.length > 1 && silenceMs < electionMs / 2 ? 'ignored' : 'silence';
        driver.fail({
          kind: 'unstable-leader',
          node,
          cause,
          count: overthrows,
          silenceMs,
          evidence: [...beats.slice(-2), request],
        });
      }
      await driver.demandLeader('no-leader', term);
      if (run.pace.leader?.term === term) throw new Missed();
    }
    throw new Missed('busy');
  });
}

/** The leader is cut off, with as many followers as a majority can spare. */
export async function reElection(
  driver: Driver,
  { followers, leader, majority, term }: Scene,
): Promise<void> {
  const away = [leader, ...followers.slice(majority)];
  driver.run.partition(...away.map((node) => [node]));
  await driver.without(away, () => driver.demandLeader('no-failover', term));
}

/** A leader hears of its successor, at first only by the replies to its own messages. It must stop, and later stand like any follower. */
export async function deposedLeader(driver: Driver, { leader: old, term }: Scene): Promise<void> {
  needElections(driver);
  const { network } = driver.run;
  const cutOff = (message: Message) => (touches(message, [old]) ? 'drop' : 'pass');
  network.route = cutOff;
  await driver.without([old], () => driver.demandLeader('no-failover', term));
  const news = await driver.watching(async (events) => {
    const isNews = ({ message, type }: MessageEvent): boolean =>
      type === 'delivered' && message.to === old && termOf(message) > term;
    network.route = (message) =>
      message.to === old && message.reading.kind !== 'appendReply' ? 'drop' : 'pass';
    // Some programs do not answer a request of an old term.
    if (!(await driver.until(() => events.some(isNews), driver.answerMs)))
      network.route = (message) => (message.to === old && !isFromLeader(message) ? 'drop' : 'pass');
    const first = await driver.need(() => events.find(isNews));
    const ignored = (): MessageEvent[] =>
      events
        .filter(
          (event) =>
            isNews(event) ||
            (event.type === 'sent' &&
              event.message.from === old &&
              isFromLeader(event.message) &&
              termOf(event.message) === term),
        )
        .filter((event, at, all) => event.type === 'sent' && all[at - 1]?.type === 'delivered');
    const last = (): MessageEvent => ignored().at(-1) ?? first;
    const goesOn = (): boolean =>
      ignored().length >= IGNORED_NEWS_MAX && last().atMs - first.atMs > driver.patienceMs;
    await driver.endure(() => goesOn() || driver.run.nowMs - last().atMs > driver.answerMs);
    if (goesOn())
      driver.fail({
        kind: 'keeps-leading',
        node: old,
        term,
        laterTerm: termOf(first.message),
        count: ignored().length,
        evidence: [first, last()],
      });
    const leadsAgain = driver.run.pace.leader?.node === old;
    return leadsAgain || events.some(({ message }) => message.from === old && isCampaign(message))
      ? null
      : first;
  });
  if (news === null) return;
  network.route = cutOff;
  await demandCampaign(driver, [old], 'deposed', [news]);
}

/** A candidate gets no answer. It must stand again. */
export async function lostElection(driver: Driver): Promise<void> {
  needElections(driver);
  const { network } = driver.run;
  network.route = (message) => (isFromLeader(message) || isVoteRequest(message) ? 'drop' : 'pass');
  const request = await driver.watching((events) =>
    driver.need(() => events.find(({ message, type }) => type === 'sent' && isVoteRequest(message))),
  );
  network.route = () => 'drop';
  await demandCampaign(driver, [request.message.from], 'unanswered', [request], termOf(request.message));
}

/** All followers lose the leader at once, and requests for votes take a moment. Only timeouts that differ end the split votes. */
export async function splitVote(driver: Driver, { leader, term }: Scene): Promise<void> {
  needElections(driver);
  const { run } = driver;
  const delayMs = Math.min(SPLIT_DELAY_MS, driver.electionMs / 8);
  const sinceMs = run.nowMs;
  run.network.route = (message) =>
    touches(message, [leader]) ? 'drop' : isCampaign(message) ? delayMs : 'pass';
  await driver.watching(async (events) => {
    const isElected = (): boolean => (run.pace.leader?.term ?? term) > term;
    const requests = (): MessageEvent[] =>
      events.filter(
        ({ message, type }) => type === 'sent' && message.to === leader && isVoteRequest(message),
      );
    const isEndless = (): boolean => requests().some(({ message }) => termOf(message) > term + SPLITS_MAX);
    await driver.need(() => isElected() || isEndless(), 3 * driver.patienceMs);
    // Equal timeouts drift apart in the end, so a late success is tried again.
    if ((run.pace.leader?.term ?? term) > term + SPLITS_MAX / 2) throw new Missed();
    if (isElected()) return;
    const timeouts = timeoutsOf(requests());
    const [short = 0, long = 0] = [0.25, 0.75].map((share) => timeouts[Math.floor(share * timeouts.length)]);
    // One candidate alone, whom the others refuse, is no split vote.
    if (timeouts.length < 1.5 * SPLITS_MAX || long - short > delayMs / 2) throw new Missed();
    if (run.clock.delayedMs(sinceMs, driver.electionMs / 2) > 0) throw new Missed('busy');
    driver.fail({
      kind: 'same-timeouts',
      node: null,
      count: SPLITS_MAX,
      timeoutMs: short,
      evidence: requests().slice(-4),
    });
  });
}

/** The times after which candidates stood again, shortest first. */
function timeoutsOf(requests: readonly MessageEvent[]): number[] {
  const firstOf = (node: string, term: number): MessageEvent | undefined =>
    requests.find(({ message }) => message.from === node && termOf(message) === term);
  return requests
    .filter((request) => request === firstOf(request.message.from, termOf(request.message)))
    .flatMap(({ atMs, message }) => {
      const before = firstOf(message.from, termOf(message) - 1);
      return before === undefined ? [] : atMs - before.atMs;
    })
    .sort((one, other) => one - other);
}
