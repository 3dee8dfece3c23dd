/** Decides which tests a change can affect. Where it cannot tell, it chooses all. */
import { posix } from 'node:path';
import { Dependencies, TEST_FILE } from './dependencies.js';
import { mayQuote, wordingOf } from './wording.js';

/** These decide how everything is built, or how every test runs. */
const FOR_ALL = /^(bin\/|package(-lock)?\.json$|tsconfig.*\.json$|vitest\.config\.ts$|\.npmrc$)/;
const SETUP = ['vitest.config.ts', 'test/setup.ts'];
/** No test finds these by other means than those that `Dependencies` knows. Any other file that no test is known to use needs all tests. */
const ONLY_IF_NAMED =
  /^(\.ci|\.github|docs)\/|^[^/]+\.md$|^\.(editorconfig|gitignore)$|^test\/(?!.*(fixtures|programs)\/).*\.(ts|js|go|c)$/;
const ASKS_FOR_HELP = /^(help|autocomplete)(\s|$)|^(\S+ ){0,3}--help$/;

/**
 * `files` are all files of the project, and each of `changes` has a `file` with its text `before` and `after`, or null where it does not
 * exist. Returns all `tests`, those `nearest` to the changes, and for each change the tests that it `needs`, with a `remark`
 * if that is for a special reason.
 */
export function chooseTests(root, files, changes) {
  const tests = files.filter((file) => TEST_FILE.test(file));
  // Whoever has used a deleted file still depends on it.
  const dependencies = new Dependencies(root, [...new Set([...files, ...changes.map(({ file }) => file)])]);
  const all = changes.length === 0 ? [] : tests.map((test) => ({ test, ...dependencies.of(test) }));
  const setup = dependencies.importedBy(SETUP);
  const choiceFor = ({ after, before, file }) => {
    if (FOR_ALL.test(file) || (setup.has(file) && file.startsWith('test/')))
      return { needs: tests, remark: 'all tests depend on it' };
    const users = all.filter((one) => one.files.has(file));
    if (users.length === 0 && after !== null && !ONLY_IF_NAMED.test(file))
      return { needs: tests, remark: 'it is not known who uses it' };
    const wording = wordingOf(file, before, after);
    if (wording === null) return { needs: users.map(({ test }) => test) };
    const readers = users.filter((user) => readsWording(user, file, wording));
    return { needs: readers.map(({ test }) => test), remark: 'only words for people have changed' };
  };
  const nearest = tests.filter((test) => changes.some(({ file }) => isNear(test, file, dependencies)));
  return { tests, nearest, choices: changes.map((change) => ({ file: change.file, ...choiceFor(change) })) };
}

/** A test is near a file if it has that file's name, or if it imports or names the file itself. */
function isNear(test, file, dependencies) {
  const nameOf = (path) => posix.basename(path).split('.')[0];
  return nameOf(test) === nameOf(file) || dependencies.directlyOf(test).includes(file);
}

/** A test that draws or reads a whole screen may depend on the length of a text that it does not quote. */
function readsWording({ seesAllCommands, test, texts }, file, wording) {
  if (seesAllCommands || test.startsWith('test/ui/')) return true;
  if (file.startsWith('commands/') && texts.some((text) => ASKS_FOR_HELP.test(text))) return true;
  return wording.some((edit) => texts.some((text) => mayQuote(text, edit)));
}
