/** The faults that can strike in each test, and which of them the user has chosen. */
import { toPrintable } from '../../../base/text/printable.js';
import type { CommandMatch } from '../../../contracts/faults/command-rule.js';
import { type RecordedRequest, SCRIPT_PREFIX } from '../../../contracts/recording/recording.js';
import type { Effect, ExploreChoices, Subject } from '../exploration.js';
import { describeRequest, groupBy, wasCarriedOut } from '../requests.js';
import type { KnownTest } from './baseline.js';
import { type Aim, type Target, targetOf } from './targets.js';
import { guardedKeysIn, RULES, type Window, windowsIn } from './windows.js';

/** One fault for one test. */
export interface Step {
  readonly test: KnownTest;
  readonly target: Target;
  readonly effect: Effect;
  /** It is set if the effect strikes between two requests. */
  readonly window?: Window;
  /** Without it, the aim follows from the first run. */
  readonly aim?: Aim;
  /** It has missed once, and gets no third try. */
  readonly isRetry?: boolean;
}

export function stepsOf(tests: readonly KnownTest[], effects: readonly Effect[]): readonly Step[] {
  const guarded = guardedKeysIn(tests);
  const plain = effects.filter((effect) => !needsWindow(effect));
  return tests.flatMap((test): Step[] => [
    ...(effects.some(needsWindow) ? windowsIn(test, guarded) : []).flatMap((window) => {
      const effect = effects.find(({ words }) => words[0] === RULES[window.rule].effect);
      const target = { ...targetOf(window.struck, test.usual[0], test.shaper), key: window.key };
      return effect && test.targets.some(({ kind }) => kind === target.kind)
        ? { test, target, effect, window }
        : [];
    }),
    ...test.targets.flatMap((target) =>
      plain.filter((effect) => canStrike(effect, target.request)).map((effect) => ({ test, target, effect })),
    ),
  ]);
}

export function needsWindow({ words }: Effect): boolean {
  return Object.values(RULES).some(({ effect }) => effect === words[0]);
}

function canStrike(effect: Effect, request: RecordedRequest): boolean {
  if (effect.needsWrite && (!request.isWrite || request.wasWaiting)) return false;
  return effect.strikesReply ? wasCarriedOut(request) : !request.wasWaiting;
}

export function subjectOf({ effect, target, test }: Step, request = target.request): Subject {
  const title = request.commands.map(({ name }) => test.titles.get(name)).find(Boolean);
  return {
    test: test.named,
    request: describeRequest(request, test.shaper),
    title: title === undefined ? null : toPrintable(title),
    isWrite: request.isWrite,
    effect: effect.words.join(' '),
  };
}

export function isChosen({ commands, reads }: ExploreChoices, { request }: Target): boolean {
  if (commands === null) return request.isWrite || reads;
  return (reads && !request.isWrite) || commands.some((match) => isMatch(match, request));
}

/** Returns the steps that the user has chosen. An effect that each client gets once goes to its simplest test. */
export function chosenSteps(tests: readonly KnownTest[], choices: ExploreChoices): readonly Step[] {
  const steps = stepsOf(tests, choices.effects).filter(
    ({ target, window }) =>
      isChosen(choices, target) || (window && isChosen(choices, { ...target, request: window.opener })),
  );
  const single = steps
    .filter(({ effect }) => effect.isOncePerClient)
    .sort((one, other) => one.test.usual[0].length - other.test.usual[0].length);
  return [
    ...steps.filter(({ effect }) => !effect.isOncePerClient),
    ...[...groupBy(single, ({ target }) => target.request.client).values()].map(([first]) => first),
  ];
}

function isMatch(match: CommandMatch, { commands, isTransaction, isWrite }: RecordedRequest): boolean {
  const has = (start: string): boolean => commands.some(({ name }) => name.startsWith(start));
  if (match.type === 'script') return has(SCRIPT_PREFIX + match.sha);
  if (match.name === '@script' || match.name.startsWith('EVAL')) return has(SCRIPT_PREFIX);
  if (match.type === 'class') return isWrite === (match.name === '@write');
  if (match.name === 'EXEC' || match.name === 'MULTI') return isTransaction;
  return has(`${match.name}|`) || commands.some(({ name }) => name === match.name);
}
