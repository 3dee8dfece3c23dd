/**
 * Two Paxos proposers compete for one key, for the guided tour and the printed story. Partitions keep each of them ignorant of
 * the other's ballot, so the outcome depends on no timing. All that is said about it comes from the messages of the nodes.
 */

import { errorMessage, UserError } from '../../../../base/errors/user-error.js';
import { ErrorReply } from '../../../../base/resp/reply.js';
import { poll } from '../../../../base/system/poll.js';
import { toPrintable } from '../../../../base/text/printable.js';
import { wrapWords } from '../../../../base/text/text-width.js';
import { type Backend, controlOf } from '../../../../cluster/api/backend.js';
import { beginFault } from '../../../../cluster/api/faults/begin-fault.js';
import type { Steps } from '../../../../cluster/api/observer.js';
import { type Proposal, proposalIn } from '../../../../contracts/trace/proposal.js';
import { isPresent } from '../../../dashboard/model/cluster-state.js';
import type { DashboardStore } from '../../../dashboard/store.js';
import { type DemoCluster, TIMEOUT_MS } from '../demo-cluster.js';
import { TEXT_COLUMNS } from '../stage.js';
import type { Scene } from '../story.js';
import { PrintedBallots } from './printed-ballots.js';

const DUEL_KEY = 'duel';
/** The name of a register begins with the number of its database. */
const REGISTER = `\0${DUEL_KEY}`;

export interface Move {
  readonly proposer: string;
  /** The node that a partition cuts off meanwhile; null if all nodes are connected. */
  readonly cutOff: string | null;
  readonly command: readonly [name: string, key: string, letter: string];
}

export type PlayedMove = Move & Proposal;

/** APPEND keeps the value that it finds, which makes an adoption visible. */
const DUEL_MOVES: readonly Move[] = [
  { proposer: 'n1', cutOff: 'n3', command: ['SET', DUEL_KEY, 'A'] },
  { proposer: 'n3', cutOff: 'n1', command: ['APPEND', DUEL_KEY, 'B'] },
  { proposer: 'n1', cutOff: null, command: ['APPEND', DUEL_KEY, 'C'] },
];

/** A value and its lesson; then twice a refusal, an adoption and its lesson. */
const PAGES_OF_MOVES = [2, 3, 3];

/** Heals its partition, whether it succeeds or not. */
export async function playMove(backend: Backend, move: Move, timeoutMs: number): Promise<PlayedMove> {
  const stream = await backend.observer.steps(timeoutMs);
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
function reported(stream: Steps, { proposer }: Move, timeoutMs: number): Promise<Proposal> {
  return poll({ timeoutMs }, ({ isOver }) => {
    if (isOver) throw new UserError('DUEL_FAILED', `${proposer} did not report its messages.`);
    return proposalIn(stream.steps, proposer, REGISTER) ?? undefined;
  });
}

/** As in `n1 runs SET duel A while n3 is cut off`. */
function moveText({ command, cutOff, proposer }: Move): string {
  const network = cutOff === null ? 'with all nodes connected' : `while ${cutOff} is cut off`;
  return `${proposer} runs ${command.join(' ')} ${network}`;
}

/** What happened, one sentence for each event. */
export function eventsOf(move: PlayedMove): readonly string[] {
  const { ballot, next, proposer, refused, value } = move;
  const adopted = adoptionOf(move);
  const sentences: string[] = [];
  if (refused !== null) {
    const offer = refused.value === null ? '' : ` with ${shown(refused.value)}`;
    sentences.push(
      `${refused.by} refused ballot ${refused.ballot}${offer}: it had promised the higher ${refused.promised}.`,
    );
  }
  const ahead = next === null ? [] : [`The accept also prepared the next ballot of ${proposer}, ${next}.`];
  if (adopted === null) return [...sentences, `${shown(value)} was chosen with ballot ${ballot}.`, ...ahead];
  return [
    ...sentences,
    `${proposer} prepared ${ballot}, and the promise of ${adopted.from} carried ${shown(adopted.value)}, accepted with ${adopted.ballot}.`,
    `${proposer} adopted ${shown(adopted.value)} and appended ${move.command[2]}: ${shown(value)} was chosen.`,
  ];
}

/** Why it had to happen so; null if the move shows no rule. */
export function lessonOf(move: PlayedMove): string | null {
  const { cutOff, proposer, refused } = move;
  const adopted = adoptionOf(move);
  if (adopted === null) {
    return cutOff === null
      ? null
      : `A majority is enough, so ${cutOff} has heard of neither the value nor the ballot.`;
  }
  const value = shown(adopted.value);
  return refused?.value == null
    ? `Why adopt? ${proposer} cannot tell whether a majority has accepted ${value}. If so, a client was told OK, and ignoring ${value} would lose that write.`
    : `Why not ${shown(refused.value)}? It lacks a chosen write. Any two majorities share a node, so the value with the highest ballot in the promises has them all.`;
}

/** A refusal has a page of its own, since the adoption that follows it fills two lines. */
function pagesOf(move: PlayedMove): readonly string[] {
  const events = eventsOf(move);
  const refusal = events.slice(0, move.refused === null ? 0 : 1);
  return [refusal, events.slice(refusal.length).join(' '), lessonOf(move) ?? []].flat();
}

/** SET replaces what it finds, and the proposer's own acceptor, which sends no message, may have had a newer value. */
function adoptionOf({ adopted, command, value }: PlayedMove): PlayedMove['adopted'] {
  return adopted !== null && value === adopted.value + command[2] ? adopted : null;
}

function shown(value: string | null): string {
  return `"${toPrintable(value ?? '')}"`;
}

/** The duel within the printed story. */
export async function performDuel({ backend, signal, stage }: DemoCluster): Promise<readonly PlayedMove[]> {
  const say = (text: string): void => {
    for (const line of wrapWords(text, TEXT_COLUMNS)) stage.say(line);
  };
  const played: PlayedMove[] = [];
  const table = new PrintedBallots(backend);
  try {
    for (const move of DUEL_MOVES) {
      if (played.length > 0) await stage.next();
      stage.title(`Duel, move ${played.length + 1}: ${moveText(move)}`);
      try {
        await table.begin(signal);
        const outcome = await playMove(backend, move, TIMEOUT_MS);
        played.push(outcome);
        const rows = await table.takeLines(REGISTER, outcome.ballot, signal);
        for (const row of rows ?? []) stage.say(row);
        for (const text of [eventsOf(outcome), lessonOf(outcome) ?? []].flat()) say(text);
      } catch (error) {
        signal.throwIfAborted();
        say(`That failed: ${errorMessage(error)}`);
        say('The story goes on without the duel. Run the demo again to see it.');
        break;
      }
    }
    return played;
  } finally {
    table.close();
  }
}

/**
 * The duel within the guided tour: the viewer starts each move with Enter. Every move is noted in the timeline, which also
 * makes the tour look again.
 */
export class GuidedDuel {
  isOver = false;
  private movesPlayed = 0;
  /** What remains to be told about the last move, in parts of two lines. The first part is on the screen. */
  private pages: readonly string[] = [];
  private pagesRead = 0;
  private running: Move | null = null;

  constructor(
    private readonly store: DashboardStore,
    private readonly play: (move: Move) => Promise<PlayedMove>,
  ) {}

  continue(): void {
    if (this.running !== null) return;
    const move = DUEL_MOVES[this.movesPlayed];
    if (this.pages.length > 1) {
      this.pages = this.pages.slice(1);
      this.pagesRead += 1;
    } else if (move === undefined) this.end();
    else void this.run(move);
  }

  end(): void {
    if (this.running !== null) return;
    this.isOver = true;
    this.store.logAction('the duel is over');
  }

  /** `before`: what has happened before the duel. */
  scene(before: string): Scene {
    const coming = PAGES_OF_MOVES.slice(this.movesPlayed).reduce((sum, pages) => sum + pages, 0);
    const total = this.pagesRead + this.pages.length + coming;
    if (this.running !== null)
      return {
        number: `Duel ${this.pagesRead + this.pages.length + 1} of ${total}`,
        happened: `${moveText(this.running)}.`,
        next: 'Watch the answers arrive in the table.',
      };
    const [page, ...unread] = this.pages;
    const move = DUEL_MOVES[this.movesPlayed];
    const next =
      move === undefined || unread.length > 0 ? 'Enter continues.' : `Press Enter: ${moveText(move)}.`;
    return page === undefined
      ? { happened: `${before} Now a duel for one key.`, next: `${next} Esc, then N skips it.` }
      : { number: `Duel ${this.pagesRead + 1} of ${total}`, happened: page, next };
  }

  private async run(move: Move): Promise<void> {
    const { store } = this;
    const absent = store.current().nodes.find((node) => !isPresent(node));
    if (absent !== undefined) {
      store.logAction(`The duel needs ${absent.id}, which does not answer.`, true);
      return;
    }
    this.running = move;
    store.logAttempt(moveText(move));
    try {
      const played = await this.play(move);
      this.movesPlayed += 1;
      this.pagesRead += this.pages.length;
      this.pages = pagesOf(played);
      store.logAction(`${move.command.join(' ')}: chosen with ballot ${played.ballot}`);
    } catch (error) {
      // The command may have taken effect, so only a new SET gives the next moves a known value.
      this.movesPlayed = 0;
      this.pagesRead = 0;
      this.pages = [];
      store.logAction(errorMessage(error), true);
    } finally {
      this.running = null;
    }
  }
}
