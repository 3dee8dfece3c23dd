/** Shows the picture that a step of a tour speaks of. */
import type { Caption } from '../source.js';
import type { Controller } from './controller.js';
import { takesSuggestions } from './view-state.js';

/** Returns a function that stops. A viewer who is typing into a field, or works with the rows of a view, is left alone. */
export function followCues(caption: Caption, controller: Controller): () => void {
  if (caption.cue === undefined) return () => undefined;
  let step: string | undefined;
  return caption.subscribe(() => {
    const cue = caption.cue?.();
    if (cue?.step === step) return;
    step = cue?.step;
    if (!cue || !takesSuggestions(controller.current(), false)) return;
    controller.commands?.stepAside();
    controller.show(cue.view);
    if (controller.current().key === '') controller.showKey(cue.key);
  });
}
