/** Aimed faults that kill a node as it makes a promise, and then ask for what it has promised: its term, its vote or its log. */
import type { Message } from '../reader/events.js';
import { isReply } from '../reader/reading.js';
import { Missed } from '../scores.js';
import {
  acksEntries,
  hasEntries,
  isAppendReply,
  isFromLeader,
  isVote,
  isVoteRequest,
  leaderAfter,
  offer,
  type Scene,
  termOf,
  touches,
} from './aiming.js';
import type { Driver } from './driver.js';
import { rivalRequests, withRivals } from './election-faults.js';
import { strandEntries } from './follower-faults.js';

/** A voter dies as it sends its vote, and is then asked by another candidate of that term. */
export async function restartedVoter(driver: Driver, scene: Scene): Promise<void> {
  const [first, second] = await rivalRequests(driver, scene);
  await needKill(driver, [first.to], isVote, () => driver.run.network.release([first]));
  await restart(driver, [first.to]);
  await offer(driver, second);
}

/** A candidate dies as it asks for votes. Then its old leader and another candidate of its term turn to it. */
export async function restartedCandidate(driver: Driver, scene: Scene): Promise<void> {
  const { run } = driver;
  const heldForDead = (fits: (message: Message) => boolean): Message | undefined =>
    run.network.held.find((message) => run.stateOf(message.to) === 'down' && fits(message));
  const { from } = await needKill(driver, scene.followers, isVoteRequest, () =>
    withRivals(driver, scene, () => heldForDead(isVoteRequest)),
  );
  const requests = [heldForDead(isFromLeader), heldForDead(isVoteRequest)];
  await restart(driver, [from]);
  for (const request of requests) if (request !== undefined) await offer(driver, request);
}

/**
 * The leader misses several terms. It learns of one from a reply, of the next from an AppendEntries, and of the last from a candidate.
 * Each time, it dies as it first answers in that term, and must then refuse the leader of the term before.
 */
export async function restartedTerm(driver: Driver, { leader: node, term }: Scene): Promise<void> {
  const { network, pace } = driver.run;
  const heldOf = (wanted: number, fits: (message: Message) => boolean): Message[] =>
    network.held.filter((message) => termOf(message) === wanted && fits(message)).slice(0, 1);
  const terms: number[] = [];
  while (terms.length < 4) {
    const last = terms.at(-1) ?? term;
    network.route = (message) => {
      if (message.to === node) return 'hold';
      if (message.from === node) return terms.length === 2 && isFromLeader(message) ? 'pass' : 'drop';
      return isFromLeader(message) && termOf(message) <= last ? 'drop' : 'pass';
    };
    const isReplaced = await driver.until(() => pace.leader?.term !== last, 3 * driver.electionMs);
    // Some leaders refuse all candidates for as long as they live.
    if (!isReplaced && pace.leader !== null && last !== term) await restart(driver, [pace.leader.node]);
    terms.push((await leaderAfter(driver, last)).term);
  }
  network.route = (message) => (touches(message, [node]) ? 'drop' : 'pass');
  const [first = 0, second = 0, third = 0, fourth = 0] = terms;
  network.release(heldOf(second, isAppendReply));
  let kills = 0;
  for (const [before, news] of [
    [first, heldOf(second, isFromLeader)],
    [second, heldOf(third, isFromLeader)],
    [third, heldOf(fourth, isVoteRequest)],
  ] as const) {
    const isAnswer = ({ reading }: Message): boolean => isReply(reading);
    if ((await killAt(driver, [node], isAnswer, () => network.release(news), driver.answerMs)) === null)
      continue;
    kills += 1;
    await restart(driver, [node]);
    for (const request of heldOf(before, isFromLeader)) await offer(driver, request);
  }
  if (kills === 0) throw new Missed();
}

/** A follower dies as it acknowledges an entry. Then all nodes do, while an entry is on its way. */
export async function restarts(driver: Driver, { followers: [follower], leader }: Scene): Promise<void> {
  // A delayed save of the earlier entries would also store this one.
  await driver.beats(1);
  await needKill(driver, [follower], acksEntries, () => driver.sendWrites(leader, 1));
  await continueAfterRestart(driver, follower, leader);
  await needKill(driver, [leader], hasEntries, () => driver.sendWrites(leader, 1));
  await driver.beats(0);
  await restart(driver, driver.run.nodes);
}

/** A former leader dies as it acknowledges the entries, or the snapshot, that replace its own. */
export async function restartedRepair(driver: Driver, scene: Scene): Promise<void> {
  const { network } = driver.run;
  const successor = await strandEntries(driver, scene);
  await driver.needWrites(successor, 1);
  const isRepaired = (message: Message): boolean =>
    acksEntries(message) || message.reading.kind === 'snapshotReply';
  await needKill(driver, [scene.leader], isRepaired, () => network.heal());
  await continueAfterRestart(driver, scene.leader, successor);
}

/** The leader dies as it answers a write that only a bare majority has. The followers that have it then leave. */
export async function restartedLeader(
  driver: Driver,
  { followers, leader, majority, term }: Scene,
): Promise<void> {
  const { run } = driver;
  await driver.beats(1);
  const reached = followers.slice(0, majority - 1);
  run.network.route = (message) => (hasEntries(message) && !reached.includes(message.to) ? 'drop' : 'pass');
  await needKill(
    driver,
    [leader],
    ({ type }) => type === 'write_ok',
    () => driver.sendWrites(leader, 1),
  );
  const away = reached.slice(0, run.nodes.length - majority);
  run.network.route = (message) => (touches(message, away) ? 'drop' : 'pass');
  await restart(driver, [leader]);
  await driver.without(away, async () => {
    await driver.demandLeader('no-failover', term);
    await driver.insist('no-progress', 'read', driver.read);
  });
}

/** Some heartbeats ask for no check of the log, but the next entry does. */
async function continueAfterRestart(driver: Driver, follower: string, leader: string): Promise<void> {
  await restart(driver, [follower]);
  await driver.next(
    (message) => message.from === follower && acksEntries(message),
    () => driver.sendWrites(leader, 1),
  );
  await driver.beats(0);
}

async function restart(driver: Driver, nodes: readonly string[]): Promise<void> {
  for (const node of nodes) driver.run.kill(node);
  await driver.finish(Promise.all(nodes.map((node) => driver.run.start(node))));
}

async function needKill(...aim: Parameters<typeof killAt>): Promise<Message> {
  const promise = await killAt(...aim);
  if (promise === null) throw new Missed();
  return promise;
}

/** Kills the first of these nodes that sends a message that fits, which `act` may cause. Resolves with that message, which stays on its way. */
async function killAt(
  driver: Driver,
  nodes: readonly string[],
  fits: (message: Message) => boolean,
  act: () => unknown,
  limitMs = driver.patienceMs,
): Promise<Message | null> {
  const { run } = driver;
  let promise: Message | null = null;
  for (const node of nodes) run.processes.watchWrites(node);
  const unsubscribe = run.subscribe((event) => {
    if (promise !== null || event.type !== 'sent') return;
    if (!nodes.includes(event.message.from) || !fits(event.message)) return;
    promise = event.message;
    queueMicrotask(() => run.kill(event.message.from));
  });
  try {
    await act();
    await driver.until(() => promise, limitMs);
    return promise;
  } finally {
    unsubscribe();
    for (const node of nodes) run.processes.unwatchWrites(node);
  }
}
