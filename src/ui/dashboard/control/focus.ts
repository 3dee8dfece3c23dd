/** Who gets a key. One ordered table decides that, and also whether the user is typing, and whether Enter is free for a caption. */
import { pastedBy } from '../../terminal/key-input.js';
import type { Caption } from '../source.js';
import type { ViewBinding } from './binding.js';
import { activeBindings, whyNot } from './bindings.js';
import type { Controller } from './controller.js';
import type { Meaning } from './first-letters.js';
import { isText, withTextJoined } from './key-names.js';
import { PARTITION_BINDINGS } from './partition-bindings.js';
import { HELP_BINDINGS } from './view-bindings.js';
import { VIEWS } from './views.js';

type Action = Pick<ViewBinding, 'intent' | 'keys' | 'run' | 'undo'>;

/** It takes some keys, and leaves the rest to the entries below it. */
interface Filter {
  takes(controller: Controller, key: string, caption?: Caption): boolean;
}

/** While it is open, it takes all keys. The first one that is open has the focus. */
interface Holder {
  isOpen(controller: Controller): boolean;
  press(controller: Controller, key: string): void;
  readonly takesText?: true;
  /** It can do without Enter, so a caption may have that key. */
  readonly sharesEnter?: true;
}

/** In the order in which a key is offered. */
const FOCUS = {
  switchOfClusters: { takes: ({ clusterSwitch }, key) => clusterSwitch?.takes(key) === true },
  quitting: { takes: ({ quitting }, key) => quitting.takes(key) },
  secondLetter: { takes: ({ letters }, key) => letters?.takesAsSecond(key) === true },
  numberOfView: { takes: (controller, key) => key === 'return' && showsTypedView(controller) },
  caption: { takes: (controller, key, caption) => key === 'return' && ran(enterOf(controller, caption)) },
  workOnKeys: {
    takes: ({ current, keys }, key) => current().view === 'keys' && !!keys?.actions.interrupt(key),
  },
  suspend: { takes: ({ suspend }, key) => key === 'ctrl-z' && ran(suspend) },
  question: {
    isOpen: ({ current }) => current().question !== null,
    press: ({ acting }, key) => acting?.answer(key),
  },
  prompt: {
    isOpen: ({ commands }) => commands?.current().isOpen === true,
    press: ({ commands }, key) => commands?.press(key),
    takesText: true,
    sharesEnter: true,
  },
  clusterList: {
    isOpen: ({ current }) => current().clusterList !== null,
    press: ({ clusterList }, key) => clusterList?.press(key),
    takesText: true,
  },
  field: {
    isOpen: ({ current }) => current().typedLine !== null,
    press: ({ field }, key) => field.press(key),
    takesText: true,
  },
  interrupt: { takes: ({ leave }, key) => key === 'ctrl-c' && ran(leave) },
  paste: { takes: (controller, key) => pastedBy(key) !== null && controller.openPrompt(key) },
  partition: {
    isOpen: ({ current }) => current().group !== null,
    press: (controller, key) =>
      PARTITION_BINDINGS.find(({ keys }) => keys.includes(key))?.run(controller, key),
  },
  help: {
    isOpen: ({ current }) => current().overlay === 'help',
    press: (controller, key) => pressBound(controller, key, HELP_BINDINGS),
    sharesEnter: true,
  },
  rowsOfView: {
    isOpen: ({ current }) => VIEWS[current().view].keys?.active !== undefined,
    press: pressBound,
  },
  view: { isOpen: () => true, press: pressBound, sharesEnter: true },
} satisfies Record<string, Filter | Holder>;

const ENTRIES: readonly (Filter | Holder)[] = Object.values(FOCUS);

/** Presses keys that have arrived together. `isTypedAhead`: they were typed before the dashboard opened. */
export function pressAll(
  controller: Controller,
  names: readonly string[],
  caption: Caption,
  isTypedAhead = false,
): void {
  // At a closed prompt, those lines would be taken for a paste, and wait for a second Enter.
  if (isTypedAhead && isText(names)) controller.openPrompt();
  let hasAsked = false;
  for (const key of withTextJoined(names, () => isTyping(controller))) {
    // The rest of a paste must not answer a question that no one has seen.
    if (hasAsked && controller.letters?.isSecondLetter(key) !== true) return;
    const wasAsked = controller.current().linePrompt;
    press(controller, key, caption);
    const { linePrompt, question } = controller.current();
    hasAsked = question !== null || Boolean(linePrompt && !wasAsked);
  }
}

export function press(controller: Controller, key: string, caption?: Caption): void {
  const taker = ENTRIES.find((entry) =>
    'takes' in entry ? entry.takes(controller, key, caption) : entry.isOpen(controller),
  );
  if (taker !== undefined && 'press' in taker) taker.press(controller, key);
}

/** All that is open. The first has the focus, and each gets it when those before it close. */
export function holdersOf(controller: Controller): readonly Holder[] {
  return ENTRIES.filter((entry) => 'isOpen' in entry).filter(({ isOpen }) => isOpen(controller));
}

export function hasFocus(controller: Controller, name: keyof typeof FOCUS): boolean {
  return holdersOf(controller)[0] === FOCUS[name];
}

/** Whether characters go into a line of text. */
export function isTyping(controller: Controller): boolean {
  return holdersOf(controller)[0]?.takesText === true;
}

export function isEnterFree(controller: Controller): boolean {
  return holdersOf(controller)[0]?.sharesEnter === true;
}

/** What Enter does for the caption; null if the key has its usual meaning. */
export function enterOf(controller: Controller, caption?: Caption): (() => void) | null {
  return isEnterFree(controller) ? (caption?.enter?.() ?? null) : null;
}

function ran(action: (() => void) | null): boolean {
  action?.();
  return action !== null;
}

/** The numbers of the views stay on the screen while the prompt is open, so one that stands alone there shows its view. */
function showsTypedView(controller: Controller): boolean {
  const digit = controller.commands?.takeDigit() ?? null;
  if (digit !== null) press(controller, digit);
  return digit !== null;
}

/** Runs the key's binding, unless it begins a command. `own` replace the usual bindings. */
function pressBound(controller: Controller, key: string, own: readonly Action[] = []): void {
  controller.remark(null);
  const action =
    [...own, ...activeBindings(controller)].find(({ keys }) => keys.includes(key)) ??
    refusalOf(controller, key);
  const meaning = action && meaningOf(controller, key, action);
  if (controller.letters === null) meaning?.run();
  else controller.letters.press(key, meaning);
}

function refusalOf(controller: Controller, key: string): Action | null {
  const reason = whyNot(key, controller.can);
  return reason === null ? null : { keys: [key], run: () => controller.remark(reason) };
}

function meaningOf(controller: Controller, key: string, action: Action): Meaning {
  return {
    intent: action.intent?.(controller, key) ?? null,
    run: () => {
      const restoreView = controller.reversibly(() => action.run(controller, key));
      return () => {
        action.undo?.(controller, key);
        restoreView();
      };
    },
  };
}
