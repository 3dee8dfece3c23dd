/** Says where planning has reached one of its bounds. Like sampling, that leaves a report complete. */
import { formatCount } from '../../../base/text/count.js';
import type { Effect } from '../exploration.js';
import { type Fault, subjectOf } from '../plan/faults.js';
import { IDIOMS } from '../plan/idioms.js';
import { isConcurrent } from '../plan/sample.js';
import { pairsIn, valuesTakenBy } from '../plan/windows.js';
import type { BaselineTest } from '../record/baseline.js';
import { candidatesIn } from '../record/targets.js';
import { describeRequest, onlyDeletes, type Requests } from '../requests.js';

export function omissionsIn(tests: readonly BaselineTest[], effects: readonly Effect[]): readonly string[] {
  const warn = (find: (test: BaselineTest) => Requests, textOf: (writes: string) => string): string[] => {
    const names = tests.flatMap((test) => find(test).map((one) => describeRequest(one, test.shaper))).sort();
    return names.length === 0 ? [] : [textOf(`${formatCount(names.length, 'write')}, such as ${names[0]}`)];
  };
  const loops = warn(
    untriedRounds,
    (writes) => `Only some rounds of a loop get faults. That leaves out ${writes}.`,
  );
  if (!effects.some(({ words }) => words[0] === 'cut-off')) return loops;
  return [
    ...loops,
    ...warn(
      distantExpiries,
      (writes) => `No client is cut off before ${writes}. ${IDIOMS['distant-expiry']}`,
    ),
    ...warn(
      truncatedAfterTaking,
      (writes) =>
        `The recording has only the start of ${writes}. A value that is moved in the rest is not followed.`,
    ),
  ];
}

/** Returns why no fault can be sure to hit the request of this fault, or null if one can. */
export function whyElusive({ target: { request }, test, window }: Fault): string | null {
  // A fault finds its request by counting. Among the polls of several connections, no count hits the moment between two given requests.
  if (window !== undefined && isConcurrent(test))
    return 'concurrent requests came in another order each time';
  const own = test.usual[0].filter(({ connection }) => connection === request.connection);
  const before = own[own.indexOf(request) - 1];
  const isListed =
    before?.commands.every(({ keys }) => keys.length === 0) &&
    request.commands.some(({ keys }) => keys.some((key) => before.answer?.text.includes(key)));
  return isListed && onlyDeletes(request) ? 'it deletes whichever keys the client finds' : null;
}

export function elusiveIn(missed: readonly Fault[]): readonly string[] {
  const lines = missed.flatMap((fault) => {
    const [name, why] = [`${fault.effect.words[0]} at ${subjectOf(fault).request}`, whyElusive(fault)];
    return why === null ? [] : `No fault hit the moment for ${name}, because ${why}.`;
  });
  return [...new Set(lines)].sort();
}

function untriedRounds({ shaper, targets, usual }: BaselineTest): Requests {
  const tried = new Set(targets.map(({ request }) => request));
  return [...candidatesIn(usual[0], shaper).values()]
    .flatMap((all) => all.slice(1).map(({ target }) => target.request))
    .filter((request) => request.isWrite && !tried.has(request));
}

function distantExpiries(test: BaselineTest): Requests {
  const pairs = pairsIn(test, new Set()).filter(({ rule }) => rule === 'together');
  const distant = new Set(pairs.flatMap(({ idiom, struck }) => (idiom === 'distant-expiry' ? struck : [])));
  for (const { idiom, struck } of pairs) if (idiom === null) distant.delete(struck);
  return [...distant];
}

function truncatedAfterTaking({ usual: [requests] }: BaselineTest): Requests {
  const first = requests.findIndex((request) => valuesTakenBy(request).length > 0);
  return first === -1
    ? []
    : requests
        .slice(first)
        .filter(({ commands, isWrite }) => isWrite && commands.some(({ isTruncated }) => isTruncated));
}
