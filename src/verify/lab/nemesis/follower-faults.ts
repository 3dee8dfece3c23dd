/** Aimed faults that give a follower a log which differs from its leader's: one with entries too many, or one that is far behind. */
import type { Message } from '../reader/events.js';
import {
  acksEntries,
  hasEntries,
  isAck,
  isAppendReply,
  isCampaign,
  isFromLeader,
  leaderAfter,
  type Scene,
  touches,
} from './aiming.js';
import type { Driver } from './driver.js';
import { favor, settle } from './recovery.js';

const STRANDED_WRITES = 4;
/** A leader that has sent no snapshot after this many writes is taken to have none. */
const SNAPSHOT_WRITES_MAX = 130;
/** The usual sizes of a log do not divide by this, so a snapshot mostly ends in the middle of a batch. */
const BATCH_WRITES = 7;

const isSnapshot = ({ reading }: Message): boolean => reading.kind === 'snapshot';

/** Cuts the leader off with entries that nobody else has, and leaves it so. Resolves with its successor. */
export async function strandEntries(driver: Driver, { leader, term }: Scene): Promise<string> {
  driver.run.network.route = (message) => (touches(message, [leader]) ? 'drop' : 'pass');
  driver.sendWrites(leader, STRANDED_WRITES);
  await driver.without([leader], () => driver.demandLeader('no-failover', term));
  return (await leaderAfter(driver, term)).node;
}

/** A follower with stale entries acknowledges a heartbeat. That reply arrives when the leader has other entries at those indexes. */
export async function longerFollower(driver: Driver, scene: Scene): Promise<void> {
  const { network } = driver.run;
  const { followers, leader: follower, majority } = scene;
  const leader = await strandEntries(driver, scene);
  network.route = (message) => {
    if (message.from !== follower) return 'pass';
    return isAck(message) ? 'hold' : isAppendReply(message) ? 'pass' : 'drop';
  };
  // Some programs do not answer heartbeats.
  await driver.until(() => network.held.length > 0, 2 * driver.answerMs);
  const reached = followers.filter((node) => node !== leader).slice(0, majority - 2);
  network.route = (message) => (touches(message, reached) && !touches(message, [follower]) ? 'pass' : 'drop');
  await driver.next(hasEntries, () => driver.sendWrites(leader, STRANDED_WRITES + 1));
  await driver.beats(0);
  network.release(network.held);
  await driver.beats(1);
}

/** A follower with stale entries hears that their indexes are committed, in requests that it accepts and that it refuses. Then it leads. */
export async function followerCommit(driver: Driver, scene: Scene): Promise<void> {
  const { network, pace } = driver.run;
  const follower = scene.leader;
  const leader = await strandEntries(driver, scene);
  const keys = [driver.key, ++driver.key];
  await driver.needWrites(leader, STRANDED_WRITES);
  network.route = (message) =>
    (message.to === follower ? hasEntries(message) : message.from === follower && !isAppendReply(message))
      ? 'drop'
      : 'pass';
  await driver.beats(1.5);
  // The next leader begins at the end of its own log, so its first requests are refused. Some leaders cannot be replaced in this way.
  const term = pace.leader?.term;
  network.route = (message) => (touches(message, [follower]) || isFromLeader(message) ? 'drop' : 'pass');
  await driver.until(() => pace.leader?.term !== term, 3 * driver.electionMs);
  await readAsLeader(driver, follower, keys);
}

/**
 * A follower misses so much that the leader sends a snapshot. The first time, the snapshot arrives after the entries that follow it.
 * The second time, the follower needs it, and gets it again after a few and after many newer entries. Then the follower leads.
 */
export async function lateSnapshot(driver: Driver, { followers: [follower], leader }: Scene): Promise<void> {
  const { network } = driver.run;
  const catchUp = async (): Promise<void> => {
    network.route = () => 'pass';
    await driver.beats(1);
    await settle(driver);
    await driver.next(
      (message) => message.from === follower && acksEntries(message),
      () => driver.needWrites(leader, 2),
    );
    await driver.beats(0);
  };
  const overtaken = await fallBehind(driver, leader, follower);
  network.route = (message) => (message.to === follower ? 'drop' : 'pass');
  if (overtaken.snapshots.length === 0) return;
  network.release(network.held.filter(hasEntries));
  await driver.beats(0);
  network.release(overtaken.snapshots);
  await catchUp();
  const keys = [++driver.key];
  const { batches, snapshots } = await fallBehind(driver, leader, follower);
  network.route = () => 'pass';
  network.release(snapshots, true);
  for (const count of [0, batches + 1]) {
    await driver.beats(0);
    keys.push(++driver.key);
    for (let batch = 0; batch < count; batch += 1) await driver.needWrites(leader, BATCH_WRITES);
    await catchUp();
    await driver.beats(1);
    network.release(snapshots, true);
    driver.key += 1;
    await catchUp();
  }
  await readAsLeader(driver, follower, keys);
}

/** Writes, and holds what the leader sends to the follower, until that is a snapshot. An old heartbeat keeps the follower from standing. */
async function fallBehind(
  driver: Driver,
  leader: string,
  follower: string,
): Promise<{ readonly snapshots: readonly Message[]; readonly batches: number }> {
  const { run } = driver;
  const { network } = run;
  network.heal();
  network.route = (message) => {
    if (message.to === follower) return isFromLeader(message) ? 'hold' : 'pass';
    return message.from === follower && (isAck(message) || isCampaign(message)) ? 'drop' : 'pass';
  };
  const heartbeat = await driver.need(() => network.held[0]);
  network.release([heartbeat], true);
  const timer = setInterval(() => network.release([heartbeat], true), driver.electionMs / 4);
  const snapshots = (): Message[] => network.held.filter(isSnapshot);
  const endMs = run.nowMs + 2 * driver.patienceMs;
  let batches = 0;
  try {
    for (; batches * BATCH_WRITES < SNAPSHOT_WRITES_MAX && run.nowMs < endMs; batches += 1) {
      // A single write shows whether the last batch has made the leader cut its log.
      await driver.needWrites(leader, 1);
      driver.key += 1;
      if (snapshots().length > 0) break;
      await driver.needWrites(leader, BATCH_WRITES - 1);
    }
    // A leader that sends ahead learns only from a refusal that the follower is behind.
    network.release(network.held.slice(-1).filter(() => snapshots().length === 0));
    await driver.until(() => snapshots().length > 0, 2 * driver.heartbeatMs);
  } finally {
    clearInterval(timer);
  }
  return { snapshots: snapshots(), batches };
}

/** Only a leader's answers show what a node has applied. */
async function readAsLeader(driver: Driver, node: string, keys: readonly number[]): Promise<void> {
  driver.run.heal();
  await settle(driver);
  await favor(driver, node);
  for (const key of keys)
    await driver.insist('no-recovery', 'read', (one, timeoutMs) => driver.read(one, timeoutMs, key));
}
