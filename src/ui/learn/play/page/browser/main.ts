/** Switches between the slides of a scenario. The address names the step, so a link can open it. */
const SMALLEST_PERCENT = 40;

const slides = document.querySelectorAll('template');
const slider = element<HTMLInputElement>('input');
const last = slides.length - 1;
let current = 0;
/** The viewer's choice for each question, by the step at which it is asked. */
const guesses = new Map<number, string | undefined>();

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
  showVerdict();
  fitSections();
  history.replaceState(null, '', `#${current}`);
}

function showVerdict(): void {
  const verdict = document.querySelector<HTMLElement>('[data-answer]');
  if (verdict === null || !guesses.has(current - 1)) return;
  const isRight = guesses.get(current - 1) === verdict.dataset.answer;
  verdict.textContent = isRight ? 'Right:' : 'Wrong. The answer is:';
  verdict.className = isRight ? 'reply' : 'problem';
}

function choices(): readonly HTMLElement[] {
  return Array.from(document.querySelectorAll<HTMLElement>('[data-choice]'));
}

function answer(choice: HTMLElement | undefined): void {
  if (choice === undefined) return;
  guesses.set(current, choice.dataset.choice);
  show(current + 1);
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
  if (event.altKey || event.ctrlKey || event.metaKey) return;
  answer(choices().find((choice) => choice.getAttribute('aria-keyshortcuts') === event.key));
  const move = MOVES[event.key];
  if (move === undefined) return;
  event.preventDefault();
  show(current + move);
});
addEventListener('hashchange', showLinkedStep);
addEventListener('resize', fitSections);
slider.addEventListener('input', () => show(slider.valueAsNumber));
element('main').addEventListener('click', (event) =>
  answer(choices().find((choice) => event.composedPath().includes(choice))),
);
element('#back').addEventListener('click', () => show(current - 1));
element('#forward').addEventListener('click', () => show(current + 1));
element('#theme').addEventListener('click', () => document.documentElement.classList.toggle('inverted'));
showLinkedStep();
