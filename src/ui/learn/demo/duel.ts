/**
 * Two Paxos proposers compete for one key, for the guided tour and the printed story. Partitions keep each of them ignorant of
 * the other's ballot, so the outcome depends on no timing. All that is said about it comes from the messages of the nodes.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { UserError } from '../../../base/errors/user-error.js';
import { ErrorReply } from '../../../base/resp/reply.js';
import { type Backend, controlOf } from '../../../cluster/api/backend.js';
import { beginFault } from '../../../cluster/api/faults/begin-fault.js';
import type { Steps } from '../../../cluster/api/watch.js';
import { type Proposal, proposalIn } from '../../../contracts/trace/proposal.js';

const DUEL_KEY = 'duel';
/** The name of a register begins with the number of its database. */
const REGISTER = `\0${DUEL_KEY}`;
const LOOK_EVERY_MS = 10;

export interface Move {
  readonly proposer: string;
  /** The node that a partition cuts off meanwhile; null if all nodes are connected. */
  readonly cutOff: string | null;
  readonly command: readonly [name: string, key: string, letter: string];
}

export type PlayedMove = Move & Proposal;

/** APPEND keeps the value that it finds, which makes an adoption visible. */
export const DUEL_MOVES: readonly Move[] = [
  { proposer: 'n1', cutOff: 'n3', command: ['SET', DUEL_KEY, 'A'] },
  { proposer: 'n3', cutOff: 'n1', command: ['APPEND', DUEL_KEY, 'B'] },
  { proposer: 'n1', cutOff: null, command: ['APPEND', DUEL_KEY, 'C'] },
];

/** Heals its partition, whether it succeeds or not. */
export async function playMove(backend: Backend, move: Move, timeoutMs: number): Promise<PlayedMove> {
  const stream = await backend.watch.steps(timeoutMs);
  try {
    const fault =
      move.cutOff === null ? null : await beginFault(backend, ['partition', move.cutOff], timeoutMs);
    try {
      await send(backend, move, timeoutMs);
      return { ...move, ...(await reported(stream, move, timeoutMs)) };
    } finally {
      if (fault !== null) await controlOf(backend).faults.heal({ ids: [fault.id], nodes: null });
    }
  } finally {
    stream.close();
  }
}

async function send(backend: Backend, { command, proposer }: Move, timeoutMs: number): Promise<void> {
  const keys = await backend.keys({ nodes: [proposer], consistency: 'linearizable', timeoutMs });
  try {
    const reply = await keys.send(command);
    if (reply instanceof ErrorReply)
      throw new UserError('DUEL_FAILED', `${proposer} answered: ${reply.message}`);
  } finally {
    keys.close();
  }
}

/** The steps travel on other connections than the reply, and may arrive after it. */
async function reported(stream: Steps, { proposer }: Move, timeoutMs: number): Promise<Proposal> {
  const deadlineMs = performance.now() + timeoutMs;
  while (performance.now() < deadlineMs) {
    const proposal = proposalIn(stream.steps, proposer, REGISTER);
    if (proposal !== null) return proposal;
    await sleep(LOOK_EVERY_MS);
  }
  throw new UserError('DUEL_FAILED', `${proposer} did not report its messages.`);
}
