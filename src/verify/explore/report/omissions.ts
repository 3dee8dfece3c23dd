/** Says where planning has reached one of its bounds, or has recognized an idiom. Like sampling, that leaves a report complete. */
import { formatCount, listed } from '../../../base/text/count.js';
import type { ExploreChoices } from '../exploration.js';
import {
  type Fault,
  forgetsScripts,
  isChosen,
  isChosenWindow,
  needsWindow,
  subjectOf,
} from '../plan/faults.js';
import { IDIOMS } from '../plan/idioms.js';
import { isConcurrent } from '../plan/sample.js';
import { guardedKeysIn, pairsIn, RULES, valuesTakenBy } from '../plan/windows.js';
import type { BaselineTest } from '../record/baseline.js';
import { candidatesIn } from '../record/targets.js';
import { describeRequest, groupBy, onlyDeletes, type Requests } from '../requests.js';

export function omissionsIn(tests: readonly BaselineTest[], choices: ExploreChoices): readonly string[] {
  const warn = (find: (test: BaselineTest) => Requests, textOf: (writes: string) => string): string[] => {
    const names = tests.flatMap((test) => find(test).map((one) => describeRequest(one, test.shaper))).sort();
    return names.length === 0 ? [] : [textOf(`${formatCount(names.length, 'write')}, such as ${names[0]}`)];
  };
  const loops = warn(
    (test) => untriedRounds(test).filter((request) => isChosen(choices, { request })),
    (writes) => `Only some rounds of a loop get faults. That leaves out ${writes}.`,
  );
  const truncated = warn(
    truncatedAfterTaking,
    (writes) =>
      `The recording has only the start of ${writes}. A value that is moved in the rest is not followed.`,
  );
  const { effects } = choices;
  return [
    ...(effects.some((effect) => !needsWindow(effect) && !forgetsScripts(effect) && !effect.isOncePerClient)
      ? loops
      : []),
    ...idiomsIn(tests, choices),
    ...(effects.some(({ words }) => words[0] === RULES.move.effect) ? truncated : []),
  ];
}

/** Returns one line for each idiom that has spared a fault which the user has chosen. */
function idiomsIn(tests: readonly BaselineTest[], choices: ExploreChoices): readonly string[] {
  const effects = new Set(choices.effects.filter(needsWindow).map(({ words }) => words[0]));
  if (effects.size === 0) return [];
  const guarded = guardedKeysIn(tests);
  const skipped = tests.flatMap((test) => {
    const pairs = pairsIn(test, guarded).filter(
      (pair) => effects.has(RULES[pair.rule].effect) && isChosenWindow(choices, pair),
    );
    // The request gets the fault anyway if it also closes a window.
    const tried = groupBy(
      pairs.filter(({ idiom }) => idiom === null),
      ({ struck }) => struck,
    );
    return pairs.flatMap(({ idiom, opener, rule, struck }) => {
      if (idiom === null || tried.get(struck)?.some((one) => one.rule === rule)) return [];
      const name = [opener, struck].map((one) => describeRequest(one, test.shaper)).join(' and then ');
      return { idiom, effect: RULES[rule].effect, name };
    });
  });
  const lines = [...groupBy(skipped, ({ idiom }) => idiom)].map(([idiom, alike]) => {
    const names = [...new Set(alike.map(({ name }) => name))].sort();
    const spared = listed([...new Set(alike.map(({ effect }) => effect))].sort(), 'or');
    const pairs =
      names.length === 1 ? names[0] : `${formatCount(names.length, 'pair')} of requests, such as ${names[0]}`;
    return `No ${spared} was tried for ${pairs} (${idiom}). ${IDIOMS[idiom]}`;
  });
  return lines.sort();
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

function truncatedAfterTaking({ usual: [requests] }: BaselineTest): Requests {
  const first = requests.findIndex((request) => valuesTakenBy(request).length > 0);
  return first === -1
    ? []
    : requests
        .slice(first)
        .filter(({ commands, isWrite }) => isWrite && commands.some(({ isTruncated }) => isTruncated));
}
