/** What a client has sent again after a strike. Nodes watch only the struck write, but a client may repeat its whole pipeline. */
import type { NotedCommand, RecordedRequest } from '../../../../contracts/recording/recording.js';

interface Resent {
  readonly request: RecordedRequest;
  /** How often the run has carried it out. */
  readonly identical: number;
}

export interface Resends {
  /** The client has deleted or replaced the keys of the struck write before its repeat, so that began afresh. */
  readonly isAfresh: boolean;
  /** The writes before the struck one that were carried out again with it, and that added to the data again. */
  readonly earlier: readonly Resent[];
}

/** These change data whenever they are carried out. */
const ADDS = /^(?:[HZ]?(?:INCR|DECR)(?:BY(?:FLOAT)?)?|[LR]PUSH|APPEND|XADD)$/;
const RESETS = /^(?:DEL|UNLINK|GETDEL)$/;

/** `requests`: those of a run, in which a fault has struck `struck`. */
export function resendsIn(
  requests: readonly RecordedRequest[],
  struck: RecordedRequest | undefined,
): Resends {
  const at = struck === undefined ? -1 : requests.indexOf(struck);
  const later = requests.slice(at + 1);
  const repeat = later.find((request) => request.digest === struck?.digest && wasCarriedOut(request));
  if (struck === undefined || repeat === undefined) return { isAfresh: false, earlier: [] };
  const leadingTo = (last: RecordedRequest, all: readonly RecordedRequest[]): readonly RecordedRequest[] =>
    all
      .slice(0, all.indexOf(last))
      .filter((request) => request.connection === last.connection && wasCarriedOut(request));
  const [before, between] = [leadingTo(struck, requests), leadingTo(repeat, later)];
  const isReset = (command: NotedCommand): boolean =>
    between.some(({ commands }) => commands.some((other) => resets(other, command)));
  const differs = between.findLastIndex(
    ({ digest }, place) => digest !== before.at(place - between.length)?.digest,
  );
  const counts = new Map<string, number>();
  for (const { digest } of requests.filter(wasCarriedOut)) counts.set(digest, (counts.get(digest) ?? 0) + 1);
  return {
    isAfresh: struck.commands.every(isReset),
    earlier: between
      .slice(differs + 1)
      .filter(({ commands }) => commands.some((command) => ADDS.test(command.name) && !isReset(command)))
      .map((request) => ({ request, identical: counts.get(request.digest) ?? 0 })),
  };
}

export function wasCarriedOut({ answer }: RecordedRequest): boolean {
  return answer !== null && answer.how !== 'refused';
}

function resets({ keys, name }: NotedCommand, write: NotedCommand): boolean {
  if (name.startsWith('FLUSH')) return true;
  return RESETS.test(name) && write.keys.length > 0 && write.keys.every((key) => keys.includes(key));
}
