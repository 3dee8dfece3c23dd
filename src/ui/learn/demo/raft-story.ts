/**
 * The demo for engines with a leader: a cluster elects a leader, loses it and loses no acknowledged write. All times are measured.
 */

import { UserError } from '../../../base/errors/user-error.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { parseCondition } from '../../../cluster/api/condition.js';
import type { ClusterStatus } from '../../../cluster/api/status.js';
import type { EngineName } from '../../../contracts/report/engines.js';
import { Narrator } from './narrator.js';
import {
  checkPromise,
  type DemoContext,
  killAndWrite,
  readGreeting,
  since,
  startCluster,
  startNode,
  TIMEOUT_MS,
  writeGreeting,
} from './steps.js';

export interface RaftDemoResult {
  readonly engine: EngineName;
  readonly leader: string;
  readonly newLeader: string;
  readonly writeMs: number;
  readonly readMs: number;
  /** From SIGKILL of the leader to the next acknowledged write. */
  readonly failoverMs: number;
}

/** The caller deletes the cluster, even after an error. */
export async function narrateRaft(demo: DemoContext, engine: EngineName): Promise<RaftDemoResult> {
  const { stage } = demo;
  const { backend, status } = await startCluster(demo, engine);
  const narrator = new Narrator(backend, (text) => stage.event(text));
  try {
    const leader = await elect(demo, status, narrator);
    await stage.next();
    stage.title('Write: acknowledged once a majority has the entry on disk');
    const writeMs = await writeGreeting(demo, backend);
    await stage.next();
    stage.title('Read from a follower: it asks the leader for the commit index, then answers');
    const follower = backend.nodes.find((member) => member.id !== leader)?.id ?? leader;
    const readMs = await readGreeting(demo, backend, follower);
    await stage.next();
    const { newLeader, failoverMs } = await failOver(demo, backend, leader, narrator);
    await stage.next();
    await checkPromise(demo, backend);
    await stage.next();
    await bringBack(demo, backend, leader);
    await stage.next();
    return { engine, leader, newLeader, writeMs, readMs, failoverMs };
  } finally {
    narrator.close();
  }
}

async function elect({ stage }: DemoContext, status: ClusterStatus, narrator: Narrator): Promise<string> {
  stage.title('Elect: the nodes vote for a leader');
  await narrator.narratePast();
  if (status.leader === null) throw new UserError('NO_LEADER', 'The cluster has no leader right now.');
  stage.say(`${status.leader} leads in term ${status.term}`);
  return status.leader;
}

async function failOver(
  demo: DemoContext,
  backend: Backend,
  leader: string,
  narrator: Narrator,
): Promise<{ newLeader: string; failoverMs: number }> {
  const { stage, signal } = demo;
  stage.title(`Kill the leader: send SIGKILL to ${leader} and keep writing`);
  narrator.start();
  const gap = await killAndWrite(demo, backend, leader);
  const status = await backend.waitFor(parseCondition('leader'), { timeoutMs: TIMEOUT_MS, signal });
  await narrator.stop();
  const newLeader = status.leader ?? 'no node';
  stage.say(`${newLeader} leads in term ${status.term}`);
  stage.say(gap.text);
  return { newLeader, failoverMs: gap.ms };
}

async function bringBack(demo: DemoContext, backend: Backend, leader: string): Promise<void> {
  const { stage, signal } = demo;
  stage.title(`Restart ${leader}: it catches up on the entries it missed`);
  const startedMs = performance.now();
  await startNode(demo, backend, leader);
  const status = await backend.waitFor(parseCondition('converged'), { timeoutMs: TIMEOUT_MS, signal });
  const back = status.nodes.find((node) => node.id === leader);
  stage.say(
    `${leader} is back as a ${back?.role}; all three nodes have the same data after ${since(startedMs)} ms`,
  );
  stage.say(`commit index ${status.commitIndex}, applied on every node`);
}
