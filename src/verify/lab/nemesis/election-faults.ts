/** Aimed faults that put elections to the test. */
import type { Message } from '../reader/events.js';
import {
  ask,
  asksSpentVoter,
  isCampaign,
  isFromLeader,
  isGrant,
  isPreGrant,
  isVote,
  isVoteRequest,
  leaderAfter,
  offer,
  type Scene,
  termOf,
} from './aiming.js';
import type { Driver } from './driver.js';

/** A follower misses some entries, and stands for election. The next leader then begins beyond the end of its log. */
export async function staleCandidate(
  driver: Driver,
  { followers: [stale], leader, term }: Scene,
): Promise<void> {
  const { network } = driver.run;
  const isWithheld = (message: Message): boolean =>
    message.to === stale && isFromLeader(message) && termOf(message) === term;
  network.route = (message) =>
    isWithheld(message) || (message.from === stale && isCampaign(message)) ? 'drop' : 'pass';
  await driver.needWrites(leader, 3);
  network.route = (message) => (isWithheld(message) ? 'drop' : 'pass');
  await driver.next((message) => message.from === stale && isCampaign(message));
  // A pre-vote does not depose the leader.
  network.route = (message) => (isFromLeader(message) && termOf(message) === term ? 'drop' : 'pass');
  await leaderAfter(driver, term);
  await driver.beats(2);
}

/** The votes for a candidate arrive when it stands again, in a later term. So does one of its requests. */
export async function lateVotes(driver: Driver, { leader, majority, term }: Scene): Promise<void> {
  const { network } = driver.run;
  let candidate: string | undefined;
  network.route = (message) => {
    if (asksSpentVoter(driver, message)) return 'drop';
    if (isVoteRequest(message)) candidate ??= message.from;
    const isToLeader = isVoteRequest(message) && message.from === candidate && message.to === leader;
    if (isToLeader && !network.held.some(isVoteRequest)) return 'hold';
    if (isGrant(message)) return 'hold';
    const isRival = isCampaign(message) && message.from !== (candidate ?? message.from);
    return isRival || isVote(message) || (isFromLeader(message) && termOf(message) === term)
      ? 'drop'
      : 'pass';
  };
  const grants = (): Message[] => network.held.filter(isGrant);
  const first = await driver.need(() => grants().length >= majority - 1 && grants()[0]);
  const votes = grants();
  const asked = Math.max(termOf(first), ...first.answers.map(({ message }) => termOf(message)));
  await driver.next(
    (message) => message.from === first.to && isVoteRequest(message) && termOf(message) > asked,
  );
  network.release(votes);
  driver.sendWrites(first.to, 1);
  await driver.beats(1);
  network.release(network.held.filter(isVoteRequest));
  await driver.beats(1);
}

/**
 * A candidate gets too few votes, but gets each of them several times. In a later term, it gets only the vote that it lacked. With three
 * nodes, one vote is enough anyway.
 */
export async function repeatedVotes(driver: Driver, { leader, majority, term }: Scene): Promise<void> {
  const { network } = driver.run;
  const heard = new Set<string>();
  network.route = (message) => {
    if (!isGrant(message)) return isFromLeader(message) && termOf(message) === term ? 'drop' : 'pass';
    if (heard.size < Math.max(1, majority - 2)) heard.add(message.from);
    return heard.has(message.from) ? 'repeat' : 'drop';
  };
  const vote = await driver.next(isGrant);
  await driver.beats(1);
  if (vote.to !== leader) driver.sendWrites(vote.to, 1);
  await driver.beats(1);
  if (majority === 2) return;
  const others = driver.run.nodes.filter((node) => node !== vote.to && node !== leader && !heard.has(node));
  const isCounted = (message: Message): boolean =>
    isGrant(message) && message.to === vote.to && message.from === others[0];
  network.route = (message) =>
    isFromLeader(message) || (isGrant(message) && !isCounted(message)) ? 'drop' : 'pass';
  await driver.next(isCounted, undefined, 3 * driver.patienceMs);
  await driver.beats(1);
}

/** Two candidates of one term ask the same voter. The second also asks the first, and asks again when the first has won. */
export async function twoCandidates(driver: Driver, scene: Scene): Promise<void> {
  const { network } = driver.run;
  const [first, second] = await rivalRequests(driver, scene);
  const mayRepeat = driver.plan.faults.includes('duplicate');
  const isOfWinner = (message: Message): boolean =>
    message.from === first.from && termOf(message) === termOf(first);
  await ask(driver, first, isVote);
  network.release([second], mayRepeat);
  network.release(
    network.held.filter(
      (message) =>
        message !== second &&
        isVoteRequest(message) &&
        termOf(message) === termOf(first) &&
        (isOfWinner(message) || message.to === first.from),
    ),
  );
  await driver.sleep(50);
  const isNews = (message: Message): boolean =>
    isOfWinner(message) && isFromLeader(message) && message.to === first.to;
  if (!(await driver.until(() => network.held.some(isNews), driver.answerMs))) return;
  network.release(network.held.filter(isNews));
  await driver.sleep(20);
  network.release([second]);
  await driver.beats(1);
}

/** The requests of two candidates of one term to the old leader, which knows of that term, but has not voted in it. */
export async function rivalRequests(driver: Driver, scene: Scene): Promise<readonly [Message, Message]> {
  const { network } = driver.run;
  const rivals = await withRivals(driver, scene, () => {
    const requests = network.held.filter((message) => isVoteRequest(message) && message.to === scene.leader);
    const one = requests.at(-1);
    const other = one && requests.find((some) => some.from !== one.from && termOf(some) === termOf(one));
    // The order is fixed, since a program may take a vote for node 0 for no vote.
    return one && other && (one.from < other.from ? ([one, other] as const) : ([other, one] as const));
  });
  // Some leaders ignore candidates, so the reply to a heartbeat deposes this one first.
  const { from } = rivals.reduce((one, other) => (one.id > other.id ? one : other));
  const heartbeat = network.held.findLast((message) => isFromLeader(message) && message.to === from);
  if (heartbeat !== undefined && (await offer(driver, heartbeat))) await driver.beats(0);
  return rivals;
}

/** Holds the messages of leaders and the requests for votes, so that several nodes stand in one term, until `find` returns something. */
export function withRivals<Found>(
  driver: Driver,
  { leader, majority }: Scene,
  find: () => Found | undefined,
): Promise<Found> {
  const { network } = driver.run;
  network.route = (message) =>
    isFromLeader(message) || isVoteRequest(message) || isPreGrant(message) ? 'hold' : 'pass';
  return driver.need(() => {
    // With pre-votes, two nodes stand in one term only if both win theirs at once.
    const grants = network.held.filter((message) => isPreGrant(message) && message.to !== leader);
    const hasWon = (node: string): boolean =>
      new Set(grants.filter(({ to }) => to === node).map(({ from }) => from)).size >= majority - 1;
    if (driver.run.nodes.filter(hasWon).length > 1) network.release(grants);
    return find();
  });
}
