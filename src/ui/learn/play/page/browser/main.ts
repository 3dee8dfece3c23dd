/** Switches between the slides of a scenario. The address names the step, so a link can open it. */
const SMALLEST_PERCENT = 40;

const slides = document.querySelectorAll('template');
const slider = element<HTMLInputElement>('input');
const last = slides.length - 1;
let current = 0;

function element<Type extends HTMLElement>(selector: string): Type {
  const found = document.querySelector<Type>(selector);
  if (found === null) throw new Error(`The page has no ${selector}.`);
  return found;
}

function show(step: number): void {
  current = Math.max(0, Math.min(last, step));
  element('main').replaceChildren(slides.item(current).content.cloneNode(true));
  element('output').textContent = `Step ${current} of ${last}`;
  slider.valueAsNumber = current;
  fitSections();
  history.replaceState(null, '', `#${current}`);
}

/** An audience cannot scroll, so a full section gets smaller type. */
function fitSections(): void {
  for (const section of document.querySelectorAll('section')) {
    for (let percent = 100; percent >= SMALLEST_PERCENT; percent -= 4) {
      section.style.fontSize = `${percent}%`;
      if (section.scrollHeight <= section.clientHeight && section.scrollWidth <= section.clientWidth) break;
    }
  }
}

function showLinkedStep(): void {
  show(Number.parseInt(location.hash.slice(1), 10) || 0);
}

/** Presentation remotes send Page Up and Page Down. */
const MOVES: Readonly<Record<string, number>> = {
  ArrowRight: 1,
  ArrowDown: 1,
  PageDown: 1,
  ArrowLeft: -1,
  ArrowUp: -1,
  PageUp: -1,
  Home: -last,
  End: last,
};

addEventListener('keydown', (event) => {
  const move = MOVES[event.key];
  if (move === undefined || event.altKey || event.ctrlKey || event.metaKey) return;
  event.preventDefault();
  show(current + move);
});
addEventListener('hashchange', showLinkedStep);
addEventListener('resize', fitSections);
slider.addEventListener('input', () => show(slider.valueAsNumber));
element('#back').addEventListener('click', () => show(current - 1));
element('#forward').addEventListener('click', () => show(current + 1));
element('#theme').addEventListener('click', () => document.documentElement.classList.toggle('inverted'));
showLinkedStep();
