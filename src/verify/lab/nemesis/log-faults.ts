/** Aimed faults that put replication and commits to the test. */

import type { Message } from '../reader/events.js';
import {
  acksEntries,
  failUnreplicated,
  hasEntries,
  isAck,
  isAppendReply,
  isCampaign,
  isFromLeader,
  isGrant,
  isPreGrant,
  isVoteRequest,
  leaderAfter,
  type Scene,
  termOf,
} from './aiming.js';
import type { Driver } from './driver.js';

/**
 * Two old AppendEntries reach a follower that has acknowledged newer ones. The leader's next messages show what the first has done to its log.
 * After the second it hears nothing, so that it stands for election and tells where its log ends.
 */
export async function lateAppend(driver: Driver, { followers: [follower], leader }: Scene): Promise<void> {
  const { network } = driver.run;
  const isForIt = (message: Message): boolean => message.to === follower && isFromLeader(message);
  network.route = (message) =>
    isForIt(message) && hasEntries(message) && network.held.length < 2 ? 'hold' : 'pass';
  await driver.needWrites(leader, 1);
  await driver.needWrites(leader, 1);
  const olds = await driver.need(() => network.held.length === 2 && network.held);
  network.route = () => 'pass';
  for (const old of olds) {
    await driver.next(
      (message) => message.from === follower && acksEntries(message),
      () => driver.needWrites(leader, 3),
    );
    await driver.beats(1);
    if (old === olds.at(-1)) network.route = (message) => (isForIt(message) ? 'drop' : 'pass');
    network.release([old]);
    await driver.beats(1.5);
  }
  await driver.next((message) => message.from === follower && isCampaign(message));
  await driver.beats(1);
}

/** Acknowledgements arrive when the leader has further entries, which nobody has got. */
export async function lateAcks(driver: Driver, { leader }: Scene): Promise<void> {
  const { network } = driver.run;
  network.route = (message) => (isAppendReply(message) ? 'hold' : 'pass');
  driver.sendWrites(leader, 1);
  await driver.need(() => network.held.some(acksEntries));
  await driver.sleep(20);
  network.route = (message) => (isFromLeader(message) ? 'drop' : 'pass');
  driver.sendWrites(leader, 3);
  await driver.sleep(50);
  network.release(network.held);
  await driver.beats(1.5);
}

/** Too few followers get the new entries, but each of their acknowledgements arrives several times. */
export async function repeatedAcks(driver: Driver, { followers, leader, majority }: Scene): Promise<void> {
  const reached = followers.slice(0, Math.max(1, majority - 2));
  driver.run.network.route = (message) => {
    if (isFromLeader(message) && hasEntries(message) && !reached.includes(message.to)) return 'drop';
    return isAck(message) ? 'repeat' : 'pass';
  };
  await driver.next(acksEntries, () => driver.sendWrites(leader, 3));
  await driver.beats(2);
}

/**
 * The leader is cut off, and gets writes that it cannot commit. The others elect a new one, and change the key. Then the old leader is
 * asked for that key, sends its old messages, and stands for election with a longer log of an older term. At last a third leader repairs it.
 */
export async function isolatedLeader(driver: Driver, { leader: old, term }: Scene): Promise<void> {
  const { network } = driver.run;
  network.route = (message) => {
    if (message.from === old) return isFromLeader(message) ? 'hold' : 'drop';
    return message.to === old ? 'drop' : 'pass';
  };
  // These go to the previous key, which nobody else writes. On the current one, they could explain a refused cas.
  const lostKey = driver.key - 1;
  const writes = Array.from({ length: 8 }, () => driver.write(old, driver.answerMs, lostKey));
  await driver.without([old], () => driver.demandLeader('no-failover', term));
  const second = await leaderAfter(driver, term);
  await driver.finish(driver.read(second.node, driver.answerMs, lostKey));
  const answers: Promise<unknown>[] = [];
  const answerMs = driver.heartbeatMs + 100;
  // The old leader has an outdated value of the first key, and does not know the second.
  for (const step of [0, 1]) {
    driver.key += step;
    await driver.needWrites(second.node, 1);
    answers.push(driver.read(old, answerMs), driver.swapLast(old, answerMs));
  }
  await driver.finish(Promise.all(answers));
  if (await writes[0]) failUnreplicated(driver, old, lostKey);
  driver.run.checkHistory();
  network.route = (message) => (message.to === old && isFromLeader(message) ? 'drop' : 'pass');
  await driver.next(
    (message) => message.from === old && isCampaign(message),
    () => network.release(network.held.slice(-4)),
  );
  network.route = (message) => (isFromLeader(message) && termOf(message) <= second.term ? 'drop' : 'pass');
  const third = await leaderAfter(driver, second.term);
  await driver.beats(2);
  await driver.finish(driver.read(third.node, driver.answerMs, lostKey));
}

/** As in Figure 8, a new leader finds entries of an older term on a majority. It must not commit them by counting. */
export async function figure8(driver: Driver, { followers, leader, majority, term }: Scene): Promise<void> {
  const { run } = driver;
  const reached = followers.slice(0, majority - 1);
  run.network.route = (message) => {
    if (isCampaign(message) && message.to === leader) return 'drop';
    const isWithheld = isFromLeader(message) && !reached.includes(message.to);
    return termOf(message) <= term && (isWithheld || isAppendReply(message)) ? 'drop' : 'pass';
  };
  await driver.next(acksEntries, () => driver.sendWrites(leader, 3));
  // A node without those entries stands first. They count in the vote, although they are not committed.
  await driver.next(isCampaign);
  run.partition([leader]);
  await leaderAfter(driver, term);
  // The leader may need a heartbeat for each entry that a follower lacks.
  await driver.beats(6);
}

/** Acknowledgements arrive when their receiver leads again, in a later term. With five nodes, its log has been replaced in between. */
export async function oldAcks(driver: Driver, { followers, leader, majority, term }: Scene): Promise<void> {
  const { network, pace } = driver.run;
  const [witness, ...others] = followers;
  const isLeading = (message: Message): boolean => message.from === leader && isFromLeader(message);
  network.route = (message) => {
    if (message.from === witness) return isAck(message) ? 'hold' : 'drop';
    // Only the witness hears the leader, and it hears nobody else.
    return (message.to === witness) === isLeading(message) ? 'pass' : 'drop';
  };
  driver.sendWrites(leader, 8);
  await driver.need(() => network.held.some(acksEntries));
  await driver.beats(1);
  if (others.length >= majority) {
    // These raise a matchIndex that the leader must forget.
    network.release(network.held.slice(0, -1));
    await driver.needWrites((await leaderAfter(driver, term)).node, 1);
    await driver.beats(2);
  }
  const lastTerm = pace.leader?.term ?? term;
  if (lastTerm === term) await depose(driver, leader, term);
  const reached = others.slice(0, majority - 2);
  network.route = (message) => {
    if (isFromLeader(message))
      return termOf(message) > lastTerm && reached.includes(message.to) ? 'pass' : 'drop';
    return (isGrant(message) || isPreGrant(message)) && message.to !== leader ? 'drop' : 'pass';
  };
  await leaderAfter(driver, lastTerm);
  driver.sendWrites(leader, 3);
  await driver.sleep(50);
  network.release(network.held);
  await driver.beats(2);
}

/** Ends a leader's term, and lets nobody else win. Some leaders ignore a candidate, but not its reply to a heartbeat. */
async function depose(driver: Driver, leader: string, term: number): Promise<void> {
  const { network } = driver.run;
  network.route = (message) => (isFromLeader(message) || isGrant(message) ? 'drop' : 'pass');
  const { from } = await driver.next((message) => isVoteRequest(message) && termOf(message) > term);
  network.route = (message) =>
    (message.from === leader && message.to === from && isFromLeader(message)) || isAppendReply(message)
      ? 'pass'
      : 'drop';
  await driver.beats(1);
}
