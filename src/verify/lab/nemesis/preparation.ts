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

/** The others get `init` only once the last node has sent them something. So it wins, and no test begins with a split vote by chance. */
export async function startInTurn(driver: Driver): Promise<void> {
  const { plan, run } = driver;
  const first = run.nodes.at(-1) ?? '';
  const started = run.start(first);
  const headStartMs = Math.min(2 * driver.electionMs, plan.stallMs / 10);
  const turn = started.then(() => driver.until(() => run.judge.hasTraffic, headStartMs));
  await driver.finish(Promise.all([turn, ...run.nodes.slice(0, -1).map((node) => run.start(node, turn))]));
}

/** Waits for heartbeats, and then for the followers' timeouts, since many programs have another timeout after their start. */
export async function measureTimers(driver: Driver): Promise<void> {
  const { plan, run } = driver;
  await driver.until(() => run.pace.heartbeatMs !== null);
  if (plan.faults.length === 0 || !run.pace.hasCandidates) return;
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
