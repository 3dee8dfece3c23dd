/** Runs the chosen tests in the order that shows a failure soonest. Each round is one run of Vitest. */

const SCREENS = 'test/screens/screens.test.ts';
const isLong = (test) => test.endsWith('.long.test.ts') || test.startsWith('examples/');

/** Each round has a `title` and its `tests`. A test belongs to the first round that it fits. */
export function planRounds(chosen, nearest) {
  const kinds = [
    ['The screens', (test) => test === SCREENS],
    ['The nearest short tests', (test) => !isLong(test) && nearest.includes(test)],
    ['The other short tests', (test) => !isLong(test)],
    ['The nearest long tests', (test) => nearest.includes(test)],
    ['The other long tests', () => true],
  ];
  const titleOf = (test) => kinds.find(([, fits]) => fits(test))[0];
  return kinds
    .map(([title]) => ({ title, tests: chosen.filter((test) => titleOf(test) === title) }))
    .filter(({ tests }) => tests.length > 0);
}

/** `run` gets a round and the flags for Vitest, and returns its exit status. Returns the `status` of all, and the tests of the rounds `left`. */
export function runRounds(rounds, run, keepsGoing) {
  const waiting = [...rounds];
  let status = 0;
  while (waiting.length > 0 && (status === 0 || keepsGoing))
    status = run(waiting.shift(), keepsGoing ? [] : ['--bail', '1']) || status;
  return { status, left: waiting.flatMap(({ tests }) => tests) };
}
