/** Names the tests of the JavaScript runners, and knows which of them the explorer wants. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { TESTS_VARIABLE, type TestId } from './protocol.js';

export const realPath = (file: string): string => (existsSync(file) ? realpathSync(file) : file);

export class Selection {
  /** Names by file, or null if all tests run. */
  readonly #wanted: Map<string, Set<string>> | null = null;
  readonly #uses = new Map<string, number>();

  constructor() {
    const path = process.env[TESTS_VARIABLE];
    if (!path) return;
    this.#wanted = new Map();
    for (const { file, name } of JSON.parse(readFileSync(path, 'utf8')) as TestId[]) {
      this.#wanted.set(file, (this.#wanted.get(file) ?? new Set<string>()).add(name));
    }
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
    return this.#wanted === null || this.#wanted.get(file)?.has(name) ? { file, name } : undefined;
  }

  #unique(file: string, name: string): string {
    const key = `${file}\0${name}`;
    const uses = (this.#uses.get(key) ?? 0) + 1;
    this.#uses.set(key, uses);
    return uses === 1 ? name : this.#unique(file, `${name} #${uses}`);
  }
}
