/** Brings the cluster back to work after a test, and looks at what has become of its data. */
import { isAck, isCampaign, isFromLeader, termOf } from './aiming.js';
import type { Driver } from './driver.js';

export async function endFaults(driver: Driver): Promise<void> {
  const { run } = driver;
  run.heal();
  for (const node of run.nodes) run.resume(node);
  await driver.finish(Promise.all(run.nodes.map((node) => run.start(node))));
  await driver.until(
    () => run.nodes.every((node) => run.stateOf(node) === 'running'),
    Number.POSITIVE_INFINITY,
  );
}

/** Waits a while for a leader that every node follows, so that the cluster is at rest. The messages that `act` causes count too. */
export function settle(driver: Driver, act?: () => Promise<void>): Promise<void> {
  const { nodes, pace } = driver.run;
  return driver.watching(async (events) => {
    const follows = (node: string): boolean => {
      const beats = events.filter(
        ({ message, type }) =>
          type === 'delivered' &&
          message.to === node &&
          isFromLeader(message) &&
          termOf(message) === pace.leader?.term,
      );
      const last = events.findLast(
        ({ message, type }) => type === 'sent' && message.from === node && 'term' in message.reading,
      );
      // Some programs do not answer heartbeats.
      if (last?.message.reading.kind !== 'appendReply')
        return beats.filter(({ order }) => order > (last?.order ?? 0)).length > 2;
      return beats.length > 0 && isAck(last.message) && termOf(last.message) <= (pace.leader?.term ?? 0);
    };
    await act?.();
    if (pace.leader === null) return;
    await driver.until(() => nodes.every((node) => node === pace.leader?.node || follows(node)));
  });
}

/** Writes a new key for the next test, and reads the old keys. */
export async function demandRecovery(driver: Driver): Promise<void> {
  const { firstKey, key, random } = driver;
  driver.key += 1;
  await driver.insist('no-recovery', 'write', driver.write);
  // A leader that has lost entries or applied them twice shows it in older keys too.
  for (const one of new Set([key, Math.max(firstKey, key - 1), random.integer(firstKey, key)]))
    await driver.insist('no-recovery', 'read', (node, timeoutMs) => driver.read(node, timeoutMs, one));
}

/** Lets only this node stand for a while, so that it most likely leads next. */
export async function favor(driver: Driver, node: string): Promise<void> {
  const { network, pace } = driver.run;
  let hasStood = false;
  network.route = (message) => {
    hasStood ||= message.from === node && isCampaign(message);
    // Some programs refuse a candidate while they hear a leader.
    const isWithheld = isCampaign(message) || (isFromLeader(message) && (hasStood || message.to === node));
    return message.from !== node && isWithheld ? 'drop' : 'pass';
  };
  await driver.until(() => pace.leader?.node === node);
  driver.run.heal();
}
