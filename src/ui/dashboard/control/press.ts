/** Routes each key: to the line being typed, to its binding, to the tour, or into the prompt as the beginning of a command. */
import type { Caption } from '../source.js';
import type { ViewBinding } from './binding.js';
import { activeBindings, whyNot } from './bindings.js';
import type { Controller } from './controller.js';
import type { Meaning } from './first-letters.js';
import { isText, withTextJoined } from './key-names.js';
import { PARTITION_BINDINGS } from './partition-bindings.js';

type Action = Pick<ViewBinding, 'intent' | 'run' | 'undo'>;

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
  for (const key of withTextJoined(names, () => controller.isTyping)) {
    // The rest of a paste must not answer a question that no one has seen.
    if (hasAsked && controller.letters?.isSecondLetter(key) !== true) return;
    const wasAsked = controller.current().linePrompt;
    press(controller, key, caption);
    const { linePrompt, question } = controller.current();
    hasAsked = question !== null || Boolean(linePrompt && !wasAsked);
  }
}

export function press(controller: Controller, key: string, caption?: Caption): void {
  const { letters } = controller;
  if (controller.clusterSwitch?.takes(key) === true) return;
  if (controller.quitting.takes(key) || letters?.takesAsSecond(key) === true) return;
  if (key === 'return' && takesEnter(controller, caption)) return;
  if (controller.takeKey(key)) return;
  controller.remark(null);
  const meaning = meaningOf(controller, key, caption);
  if (letters === null || controller.current().group !== null) meaning?.run();
  else letters.press(key, meaning);
}

/** Enter continues a tour. It also shows the view whose number stands alone in the prompt, since the numbers stay on the screen. */
function takesEnter(controller: Controller, caption?: Caption): boolean {
  const digit = controller.commands?.takeDigit() ?? null;
  if (digit === null)
    return controller.continueTour(caption?.suggestion?.() ?? null, caption?.keyOf?.('return') ?? null);
  press(controller, digit, caption);
  return true;
}

function meaningOf(controller: Controller, key: string, caption?: Caption): Meaning | null {
  const action = actionOf(controller, key, caption);
  if (action === null) return null;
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

function actionOf(controller: Controller, key: string, caption?: Caption): Action | null {
  const hasKey = ({ keys }: Pick<ViewBinding, 'keys'>): boolean => keys.includes(key);
  if (controller.current().group !== null) return PARTITION_BINDINGS.find(hasKey) ?? null;
  const binding = activeBindings(controller).find(hasKey);
  if (binding !== undefined) return binding;
  const ofTour = caption?.keyOf?.(key) ?? null;
  if (ofTour !== null) return { intent: () => ofTour.intent, run: ofTour.run };
  const reason = whyNot(key, controller.can);
  return reason === null ? null : { run: () => controller.remark(reason) };
}
