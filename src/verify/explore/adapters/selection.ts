/** Names the tests of the JavaScript runners, and knows which of them the explorer wants. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { RERUN_VARIABLE, SKIP_VARIABLE, TESTS_VARIABLE, type TestId } from './protocol.js';

export const realPath = (file: string): string => (existsSync(file) ? realpathSync(file) : file);

export const isRerun = (): boolean => Boolean(process.env[RERUN_VARIABLE]);

export const isOlder = (version: string, other: string): boolean =>
  version.localeCompare(other, 'en', { numeric: true }) < 0;

function namesByFile(path: string | undefined): Map<string, Set<string>> | null {
  if (!path) return null;
  const names = new Map<string, Set<string>>();
  for (const { file, name } of JSON.parse(readFileSync(path, 'utf8')) as TestId[]) {
    names.set(file, (names.get(file) ?? new Set<string>()).add(name));
  }
  return names;
}

/** The project may itself lie in node_modules, as conclave's examples do. */
export const isInstalled = (file: string): boolean =>
  file.includes('/node_modules/', file.startsWith(`${process.cwd()}/`) ? process.cwd().length : 0);

export class Selection {
  /** Null if all tests run. */
  readonly #wanted = namesByFile(process.env[TESTS_VARIABLE]);
  readonly #skipped = namesByFile(process.env[SKIP_VARIABLE]);
  readonly #uses = new Map<string, number>();

  get isEmpty(): boolean {
    return this.#wanted?.size === 0;
  }

  /** Whether the file may have a wanted test that `choose` has not yet seen. */
  expectsMore(path: string): boolean {
    if (this.#wanted === null) return true;
    const file = realPath(path);
    return [...(this.#wanted.get(file) ?? [])].some((name) => !this.#uses.has(`${file}\0${name}`));
  }

  hasFile(file: string): boolean {
    return this.#wanted?.has(realPath(file)) ?? true;
  }

  hasSuite(file: string, titles: readonly string[]): boolean {
    const prefix = `${titles.join(' > ')} > `;
    return (
      this.#wanted === null ||
      [...(this.#wanted.get(realPath(file)) ?? [])].some((name) => name.startsWith(prefix))
    );
  }

  /** The test's identity, if it is to run. Call this for every test in the order of definition, since it numbers equal names. */
  choose(path: string, titles: readonly string[]): TestId | undefined {
    const file = realPath(path);
    const name = this.#unique(file, titles.join(' > '));
    if (this.#skipped?.get(file)?.has(name)) return undefined;
    return this.#wanted === null || this.#wanted.get(file)?.has(name) ? { file, name } : undefined;
  }

  #unique(file: string, name: string): string {
    const key = `${file}\0${name}`;
    const uses = (this.#uses.get(key) ?? 0) + 1;
    this.#uses.set(key, uses);
    return uses === 1 ? name : this.#unique(file, `${name} #${uses}`);
  }
}
