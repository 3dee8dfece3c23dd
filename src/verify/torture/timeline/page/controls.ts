/** Buttons and keys, which do the same things. */
import type { Journey } from './journey.js';
import type { Selection } from './selection.js';

const ZOOM = 2;
const SHARE = 0.25;

const KEYS: Readonly<Record<string, string>> = {
  '+': 'zoomIn',
  '=': 'zoomIn',
  '-': 'zoomOut',
  '0': 'showAll',
  ArrowLeft: 'earlier',
  ArrowRight: 'later',
  n: 'nextOperation',
  p: 'previousOperation',
  v: 'nextIncident',
  Escape: 'clear',
};

export function connectControls(timeline: HTMLElement, journey: Journey, selection: Selection): void {
  const actions: Readonly<Record<string, () => void>> = {
    zoomIn: () => journey.zoomStep(1 / ZOOM),
    zoomOut: () => journey.zoomStep(ZOOM),
    earlier: () => journey.moveStep(-SHARE),
    later: () => journey.moveStep(SHARE),
    showAll: () => journey.showAll(),
    nextOperation: () => selection.step(1),
    previousOperation: () => selection.step(-1),
    nextIncident: () => selection.showNextIncident(),
    clear: () => selection.clear(),
  };
  document.addEventListener('click', ({ target }) => {
    const button = target instanceof Element ? target.closest('button') : null;
    const { action, incident } = button?.dataset ?? {};
    if (action !== undefined) actions[action]?.();
    if (incident !== undefined) selection.showIncident(Number(incident));
  });
  timeline.addEventListener('keydown', (event) => {
    const action = actions[KEYS[event.key] ?? ''];
    if (action === undefined || event.ctrlKey || event.metaKey || event.altKey) return;
    event.preventDefault();
    action();
  });
}
