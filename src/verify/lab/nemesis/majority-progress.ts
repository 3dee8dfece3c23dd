/** Tests that any majority serves while the other nodes are away. */
import { ABSENCE_KINDS } from '../catalog.js';
import { type Message, majorityOf } from '../reader/events.js';
import { Missed } from '../scores.js';
import {
  demandCampaign,
  failUnreplicated,
  isCampaign,
  isGrant,
  isPreGrant,
  leaderAfter,
  needElections,
  type Scene,
  touches,
} from './aiming.js';
import type { Driver } from './driver.js';
import { endFaults, favor, settle } from './recovery.js';

/** Followers miss some requests. Then others leave, so that the leader needs those that have come back. */
export async function followerAway(driver: Driver): Promise<void> {
  const { random, run } = driver;
  const { leader } = run.pace;
  if (leader === null) return eachAway(driver);
  const followers = random.sample(run.nodes, run.nodes.length).filter((node) => node !== leader.node);
  for (const away of [followers.slice(0, spareOf(driver)), followers.slice(-spareOf(driver))]) {
    takeAway(driver, away);
    await demandService(driver, away);
    await endFaults(driver);
  }
}

/** The leader leaves right after a write, before it has announced the commit. The first request to its successor reads that key. */
export async function leaderAway(driver: Driver): Promise<void> {
  const { nodes, pace } = driver.run;
  const { leader } = pace;
  if (leader === null) return eachAway(driver);
  const away = [leader.node, ...nodes.filter((node) => node !== leader.node)].slice(0, spareOf(driver));
  await driver.finish(driver.write(leader.node).then(() => takeAway(driver, away)));
  await driver.without(away, () => driver.demandLeader('no-failover', leader.term));
  await driver.finish(driver.read((pace.leader ?? leader).node));
  await demandService(driver, away);
}

/** Followers miss some entries, and return when the leader leaves. Its successor needs them, and must find where their logs end. */
export async function logRepair(driver: Driver, { followers, leader, term }: Scene): Promise<void> {
  const behind = followers.slice(-spareOf(driver));
  takeAway(driver, behind);
  await demandService(driver, behind);
  // One that is behind stands first, so that the outcome does not depend on whose timer is shorter.
  driver.run.heal();
  driver.run.network.route = (message) =>
    touches(message, behind) && touches(message, [leader]) ? 'drop' : 'pass';
  if (driver.run.pace.hasCandidates) await driver.next(isCampaign);
  const away = [leader, ...followers].slice(0, behind.length);
  takeAway(driver, away);
  await driver.without(away, () => driver.demandLeader('no-failover', term));
  await demandService(driver, away);
}

/**
 * A minority with the leader takes writes that it cannot commit. It returns when the next leader leaves, so the third needs the votes of
 * longer logs, and must repair them. At last a repaired node leads, and shows whether it has applied a lost write.
 */
export async function rejoin(driver: Driver, { followers, leader, majority, term }: Scene): Promise<void> {
  const { run } = driver;
  const minority = [leader, ...followers.slice(majority)];
  const lostKey = driver.spareKey();
  run.partition(minority);
  for (let count = 0; count < 6; count += 1) void driver.write(leader, driver.answerMs, lostKey);
  await driver.without(minority, () => driver.demandLeader('no-failover', term));
  const second = await leaderAfter(driver, term);
  await driver.needWrites(second.node, 2);
  const away = [...new Set([second.node, ...followers])].slice(0, minority.length);
  run.partition(away);
  await driver.without(away, () => driver.demandLeader('no-failover', second.term));
  await demandService(driver, away);
  run.heal();
  // A write without an answer may take effect at any time. So it proves something only if it disappears again.
  for (const node of [minority.at(-1) ?? leader, second.node]) {
    await settle(driver);
    await favor(driver, node);
    await driver.insist('no-recovery', 'read', (one, timeoutMs) => driver.read(one, timeoutMs, lostKey));
  }
}

/** The leader is away, and the request of a candidate whose log is behind arrives again and again. Another node must stand all the same. */
export async function hopelessCandidate(
  driver: Driver,
  { followers: [stale, ...voters], leader, term }: Scene,
): Promise<void> {
  needElections(driver);
  const { network, pace } = driver.run;
  const isRequest = (message: Message): boolean => message.from === stale && isCampaign(message);
  network.route = (message) => (isRequest(message) ? 'hold' : touches(message, [stale]) ? 'drop' : 'pass');
  await driver.needWrites(leader, 3);
  await driver.beats(1);
  const held = (): Message[] => voters.flatMap((voter) => network.held.find(({ to }) => to === voter) ?? []);
  const requests = await driver.need(() => held().length === voters.length && held());
  if (pace.leader?.term !== term) throw new Missed();
  network.route = (message) => (touches(message, [stale, leader]) ? 'drop' : 'pass');
  await driver.watching(async (events) => {
    const repeat = (): void => {
      // A node that grants its vote may start its timer again.
      if (!events.some(({ message }) => isGrant(message) || isPreGrant(message)))
        network.release(requests, true);
    };
    repeat();
    const timer = setInterval(repeat, driver.electionMs / 4);
    await demandCampaign(driver, voters, 'refused', events.slice(0, 1)).finally(() => clearInterval(timer));
  });
}

/** Where no leader is seen, any node may be the one that the others depend on. */
async function eachAway(driver: Driver): Promise<void> {
  const { nodes } = driver.run;
  for (const at of nodes.keys()) {
    const away = [...nodes, ...nodes].slice(at, at + spareOf(driver));
    takeAway(driver, away);
    const { key } = driver;
    const isAnswered = driver.write(away[0] ?? '');
    await demandService(driver, away);
    if (await isAnswered) failUnreplicated(driver, away[0] ?? '', key);
    await endFaults(driver);
  }
}

const spareOf = ({ run: { nodes } }: Driver): number => nodes.length - majorityOf(nodes);

function takeAway({ plan, run }: Driver, away: readonly string[]): void {
  const kind = ABSENCE_KINDS.find((one) => plan.faults.includes(one)) ?? 'partition';
  if (kind === 'partition') run.partition(away);
  else if (kind === 'drop') run.network.route = (message) => (touches(message, away) ? 'drop' : 'pass');
  else for (const node of away) run[kind](node);
}

/** The majority must take a write, and know the one before it. */
function demandService(driver: Driver, away: readonly string[]): Promise<void> {
  const { key } = driver;
  driver.key += 1;
  return driver.without(away, async () => {
    await driver.insist('no-progress', 'write', driver.write);
    await driver.insist('no-progress', 'read', (node, timeoutMs) => driver.read(node, timeoutMs, key));
  });
}
