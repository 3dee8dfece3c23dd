/** Tells the moves of the duel in sentences. Only what the nodes have reported is told. */
import { toPrintable } from '../../../base/text/printable.js';
import type { Move, PlayedMove } from './duel.js';

/** As in `n1 runs SET duel A while n3 is cut off`. */
export function moveText({ command, cutOff, proposer }: Move): string {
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

/** SET replaces what it finds, and the proposer's own acceptor, which sends no message, may have had a newer value. */
function adoptionOf({ adopted, command, value }: PlayedMove): PlayedMove['adopted'] {
  return adopted !== null && value === adopted.value + command[2] ? adopted : null;
}

function shown(value: string | null): string {
  return `"${toPrintable(value ?? '')}"`;
}
