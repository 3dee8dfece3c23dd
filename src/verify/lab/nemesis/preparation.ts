/** Brings fresh nodes into the state that a test begins with. */

import { isChosen } from '../catalog.js';
import { Missed } from '../scores.js';
import { isCampaign } from './aiming.js';
import type { Driver } from './driver.js';
import { settle } from './recovery.js';

/** A program that only elects may crash on a request. So clients first wait this long for a leader. */
const UNDISTURBED_MS = 5000;
/** With this many, a log is longer than a small batch, and its indexes have two digits. */
const FIRST_WRITES = 10;
/** Timeouts mostly vary by a factor of two, which is this part of the usual one. */
const HEAD_START_SHARE = 0.6;
const WRITES_IN_TURN_MS = 400;

export async function firstElection(driver: Driver): Promise<void> {
  const { plan, run } = driver;
  const quietMs = isChosen('first-requests', plan.only)
    ? Math.min(UNDISTURBED_MS, plan.stallMs / 4)
    : 0.75 * plan.stallMs;
  await startInTurn(driver);
  // A leader may have been heard while another node was still starting.
  if (run.pace.leader === null) await driver.demandLeader('no-leader', -1, quietMs);
  if (run.pace.leader === null) throw new Missed('not-raft');
}

/** The last node gets a head start, so that it wins, and a test seldom begins with a split vote. */
export function startInTurn(driver: Driver): Promise<void> {
  const { plan, run } = driver;
  const headStartMs = Math.min(HEAD_START_SHARE * driver.electionMs, plan.stallMs / 10);
  const start = async (node: string): Promise<void> => {
    if (node !== run.nodes.at(-1)) await driver.until(() => run.judge.hasTraffic, headStartMs);
    await run.start(node);
  };
  return run.network.waitDuring(() => driver.finish(Promise.all(run.nodes.map(start))));
}

/** Waits for heartbeats, and then for the followers' timeouts, since many programs have another timeout after their start. */
export async function measureTimers(driver: Driver, hasFaults: boolean): Promise<void> {
  const { plan, run } = driver;
  await driver.until(() => run.pace.heartbeatMs !== null);
  if (!hasFaults || !run.pace.hasCandidates) return;
  run.fault = 'partition';
  run.partition(...run.nodes.map((node) => [node]));
  await driver.watching(async (events) => {
    const candidates = (): number =>
      new Set(events.flatMap(({ message }) => (isCampaign(message) ? message.from : []))).size;
    await driver.until(() => candidates() > 0, plan.stallMs);
    await driver.until(() => candidates() > 1, driver.electionMs);
  });
}

/** Gives the previous key and the current one a value. Writes that overlap can bring bugs out, so they do only if each takes long. */
export async function fillLogs(driver: Driver): Promise<void> {
  const { run } = driver;
  const leader = run.pace.leader?.node;
  driver.hasServed = true;
  const writeInTurn = async (node: string): Promise<void> => {
    const endMs = run.nowMs + Math.max(driver.heartbeatMs, WRITES_IN_TURN_MS);
    let left = FIRST_WRITES - 1;
    for (; left > 0 && run.nowMs < endMs; left -= 1) await driver.write(node);
    driver.sendWrites(node, left);
  };
  if (leader !== undefined) await driver.finish(writeInTurn(leader));
  driver.key += 1;
  await settle(driver, () => driver.insist('no-service', 'write', driver.write));
}
