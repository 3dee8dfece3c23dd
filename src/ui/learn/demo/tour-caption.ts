/** Makes a tour the caption of a dashboard: Enter runs the suggested line, and a step shows the picture that it speaks of. */
import type { Controller } from '../../dashboard/control/controller.js';
import { holdersOf } from '../../dashboard/control/focus.js';
import type { Caption } from '../../dashboard/source.js';
import type { Tour } from './tour.js';

type Guide = Pick<Tour, 'cue' | 'current' | 'keepsEnter' | 'onAnswer' | 'subscribe' | 'suggestion'>;

const WAIT = (): void => undefined;

export function captionOf(tour: Guide, controller: Controller): Caption {
  let cuedStep: string | undefined;
  const followCue = (): void => {
    const cue = tour.cue();
    if (cue?.step === cuedStep) return;
    cuedStep = cue?.step;
    // A viewer who is typing into a field, or works with the rows of a view, is left alone.
    if (cue === null || !holdersOf(controller).every(({ sharesEnter }) => sharesEnter)) return;
    controller.commands?.stepAside();
    controller.show(cue.view);
    if (controller.current().key === '') controller.showKey(cue.key);
  };
  return {
    current: tour.current,
    subscribe: (listener) =>
      tour.subscribe(() => {
        followCue();
        listener();
      }),
    suggestion: () => tour.suggestion(),
    enter: () => enterOf(tour, controller),
    view: () => tour.cue()?.view ?? 'overview',
    onAnswer: (answered) => tour.onAnswer(answered),
  };
}

function enterOf(tour: Guide, controller: Controller): (() => void) | null {
  const { commands } = controller;
  const { busy, overlay, queued } = controller.current();
  const line = tour.suggestion();
  if (commands === null) return null;
  // A command may run while the prompt has made room for a picture. An early Enter must not replace that picture.
  if (!commands.isEmpty) return tour.keepsEnter && !commands.current().isOpen ? WAIT : null;
  if (line === null) return tour.keepsEnter ? () => commands.readOn() : null;
  // This very Enter may have released a waiting key, such as K, which the suggestion does not yet know of.
  if (busy !== null || queued.length > 0) return WAIT;
  return () => {
    if (overlay !== null) controller.back();
    void commands.enter(line);
  };
}
