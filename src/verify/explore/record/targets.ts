/** Which requests of a test are worth a fault, and how to find each again in another run. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { kindOfRequest, type RecordedRequest } from '../../../contracts/recording/recording.js';
import type { Shaper } from '../key-shaper.js';
import { groupBy, hasResult, isScript, isUnsafe, reserves, takes } from '../requests.js';

export interface Target {
  /** See `kindOfRequest`. */
  readonly kind: string;
  /** Its place among the requests of its series (see `seriesOf`), from 0. That finds it again in another run. */
  readonly occurrence: number;
  readonly request: RecordedRequest;
  /** If this is set, the fault must name this one of the request's keys. */
  readonly key?: BinaryString;
}

interface Candidate {
  readonly target: Target;
  /** Equal for the requests of a kind that have the same neighbours on their connections. */
  readonly context: string;
}

/**
 * Requests of one kind may come from several places in the code, so it takes the first with each pair of neighbours. Of a loop, it also takes
 * the last, and the second and third if a repeat or a loss would do harm. Only what the `other` run has too counts.
 */
export function targetsOf(
  requests: readonly RecordedRequest[],
  shaper: Shaper,
  other = requests,
): readonly Target[] {
  const others = candidatesIn(other, shaper);
  const kinds = new Set([...others.values()].map(([first]) => first?.target.kind));
  return [...candidatesIn(requests, shaper)].flatMap(([series, all]) => {
    const again = others.get(series) ?? [];
    if (!kinds.has(all[0]?.target.kind)) return [];
    // If the number varies, so does the meaning of each occurrence but the first.
    if (again.length !== all.length) return all.slice(0, 1).map(({ target }) => target);
    const steady = all.filter(({ context }, at) => again[at]?.context === context);
    const chosen = new Set([
      ...all.slice(0, 1),
      ...all.slice(-1),
      ...all.filter(({ target }) => isUnsafe(target.request)).slice(0, 3),
      ...[...groupBy(steady, ({ context }) => context).values()].map(([first]) => first),
    ]);
    return all.filter((one) => chosen.has(one)).map(({ target }) => target);
  });
}

/** Returns by series the requests that could be targets. A poll that finds nothing again is neither one of them nor a neighbour. */
export function candidatesIn(
  requests: readonly RecordedRequest[],
  shaper: Shaper,
): ReadonlyMap<string, readonly Candidate[]> {
  const targets = new Map<RecordedRequest, Target>();
  for (const [kind, alike] of groupBy(requests, (request) => kindOfRequest(request, shaper))) {
    for (const [first] of groupBy(alike, (request) => seriesOf(kind, request)).values()) {
      const worth = worthStriking(alike, first);
      for (const [occurrence, request] of worth.entries())
        if (!isPollAgain(worth[occurrence - 1], request)) targets.set(request, { kind, occurrence, request });
    }
  }
  const neighbours = new Map<RecordedRequest, string>();
  for (const own of groupBy(
    requests.filter((one) => targets.has(one)),
    ({ connection }) => connection,
  ).values())
    for (const [at, request] of own.entries())
      neighbours.set(request, [own[at - 1], own[at + 1]].map((one) => one?.commands[0]?.name).join());
  const candidates = [...targets].map(([request, target]) => ({
    target,
    context: `${isUnsafe(request)} ${neighbours.get(request)}`,
  }));
  return groupBy(candidates, ({ target }) => seriesOf(target.kind, target.request));
}

function isPollAgain(before: RecordedRequest | undefined, request: RecordedRequest): boolean {
  return before?.digest === request.digest && !hasResult(before) && !hasResult(request);
}

export function targetOf(
  request: RecordedRequest,
  requests: readonly RecordedRequest[],
  shaper: Shaper,
): Target {
  const kind = kindOfRequest(request, shaper);
  const alike = worthStriking(
    requests.filter((other) => kindOfRequest(other, shaper) === kind),
    request,
  );
  return { kind, occurrence: Math.max(0, alike.indexOf(request)), request };
}

/** A script that answers nil may have polled in vain, or have taken a lock. So those calls are counted apart from its others. */
function seriesOf(kind: string, request: RecordedRequest): string {
  return isScript(request) && isIdle(request) ? `${kind} nil` : kind;
}

/** Returns those of the series of `like`. Losing the NOSCRIPT before an EVAL, or the reply of a pop that found nothing, tests little. */
export function worthStriking(
  alike: readonly RecordedRequest[],
  like: RecordedRequest,
): readonly RecordedRequest[] {
  const served = alike.filter(({ answer }) => answer?.how === 'served');
  const series = served.filter((request) => seriesOf('', request) === seriesOf('', like));
  if (series.length === 0) return (served.length > 0 ? served : alike).slice(0, 1);
  return isIdle(like) && isScript(like) && series.length < served.length ? series.slice(0, 1) : series;
}

/** Whether it is of a sort with which workers ask for work. */
export function mayPoll(request: RecordedRequest): boolean {
  return (
    !request.isTransaction &&
    (isScript(request) || request.commands.some((one) => takes(one) || reserves(one)))
  );
}

export function isIdle(request: RecordedRequest): boolean {
  return hasEmptyReply(request) && mayPoll(request);
}

export function hasEmptyReply({ answer }: RecordedRequest): boolean {
  return answer?.text === 'nil' || answer?.text === '[]';
}
