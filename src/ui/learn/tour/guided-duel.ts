/** The duel within the guided tour: the viewer starts each move with a key, and reads what happened. */
import { errorMessage } from '../../../base/errors/user-error.js';
import { wrapWords } from '../../../base/text/text-width.js';
import { isPresent } from '../../dashboard/model/cluster-state.js';
import type { DashboardStore } from '../../dashboard/store.js';
import { DUEL_MOVES, type Move, type PlayedMove } from '../demo/duel.js';
import { eventsOf, lessonOf, moveText } from '../demo/duel-text.js';
import { TOUR_COLUMNS } from './tour.js';

export type PlayMove = (move: Move) => Promise<PlayedMove>;

/** Every change is noted in the timeline, which also makes the tour look again. */
export class GuidedDuel {
  isOver = false;
  private readonly played: PlayedMove[] = [];
  private running: Move | null = null;

  constructor(
    private readonly store: DashboardStore,
    private readonly play: PlayMove,
  ) {}

  press(key: string): void {
    if (this.running !== null || (key !== 'n' && key !== 'N')) return;
    const move = DUEL_MOVES[this.played.length];
    if (key === 'n' && move !== undefined) {
      void this.run(move);
      return;
    }
    this.isOver = true;
    this.store.logAction('the duel is over');
  }

  lines(): readonly [string, ...string[]] {
    const last = this.played.at(-1);
    const next = DUEL_MOVES[this.played.length];
    if (this.running !== null) return [`${moveText(this.running)}.`, 'Wait: view 6 shows the messages.'];
    const prompt = next === undefined ? 'Press n to go on with the tour.' : `Press n: ${moveText(next)}.`;
    if (last === undefined)
      return ['A duel: n1 and n3 both want to write one key.', prompt, 'N skips the duel.'];
    const paragraphs = [eventsOf(last).join(' '), lessonOf(last) ?? []].flat();
    return [
      `The duel, move ${this.played.length} of ${DUEL_MOVES.length}: ${last.command.join(' ')} at ${last.proposer}.`,
      ...paragraphs.flatMap((text) => wrapWords(text, TOUR_COLUMNS)),
      prompt,
    ];
  }

  private async run(move: Move): Promise<void> {
    const { store } = this;
    const absent = store.current().nodes.find((node) => !isPresent(node));
    if (absent !== undefined) {
      store.logAction(`The duel needs ${absent.id}, which does not answer. N skips the duel.`, true);
      return;
    }
    this.running = move;
    store.logAttempt(moveText(move));
    try {
      const played = await this.play(move);
      this.played.push(played);
      store.logAction(`${move.command.join(' ')}: chosen with ballot ${played.ballot}`);
    } catch (error) {
      // The command may have taken effect, so only a new SET gives the next moves a known value.
      this.played.length = 0;
      store.logAction(errorMessage(error), true);
    } finally {
      this.running = null;
    }
  }
}
