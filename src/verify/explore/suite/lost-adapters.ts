/**
 * Notices when the command replaces the variable that loads an adapter, as in `PYTHONPATH=. pytest`. No code of ours runs in such a
 * process, so it is observed from outside. That happens while it starts, in time to end a run that was meant for a few tests only.
 */

import { basename } from 'node:path';
import { OWN_MARKS_START } from '../../../base/process/marks.js';
import { ProcessFamily } from '../../../base/process/process-family.js';
import type { Invocation } from '../../../base/process/table/process-table.js';
import { LANGUAGES, type Language, loaderOf } from '../adapters/environment.js';
import { SOCKET_VARIABLE, type TestId } from '../adapters/protocol.js';

/** An interpreter takes longer than this to load a test runner or a client. */
const POLL_MS = 15;
const INTERPRETERS: Readonly<Record<Language, RegExp>> = { node: /^node\b/, python: /^(python|pypy)/i };
const RUNNER_WORD = /^(--test|jest|vitest|_?mocha|nyc|c8|turbo|wireit|pytest)(\.[cm]?js)?$/;

export interface WatchedRun {
  readonly tests: readonly TestId[] | null;
  isInTest(): boolean;
  /** The number that the cluster has recorded. */
  commands(): number;
  lost(language: Language): void;
}

export class AdapterWatchdog {
  readonly lost = new Set<Language>();
  /** Programs other than runners need an adapter only if they use the cluster, which a compiler does not. */
  private suspects: readonly Language[] = [];
  private commands = 0;
  private isStopped = false;

  constructor(private readonly run: WatchedRun) {}

  /** Resolves after `stop`. */
  async watch(): Promise<void> {
    const family = new ProcessFamily(OWN_MARKS_START);
    while (!this.isStopped) {
      const processes = this.run.isInTest() ? [] : await family.poll();
      if (!this.isStopped) this.inspect(processes.map((one) => one.invocation()));
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }

  stop(): void {
    this.isStopped = true;
    this.inspect([]);
  }

  inspect(processes: readonly Invocation[]): void {
    const { run } = this;
    if (this.suspects.length > 0 && run.commands() > this.commands) this.note(this.suspects);
    const files = new Set(run.tests?.map(({ file }) => basename(file)));
    const runners = processes.filter(({ words }) =>
      words.some((word) => RUNNER_WORD.test(basename(word)) || files.has(basename(word))),
    );
    this.note(runners.flatMap(lostIn));
    this.suspects = processes.flatMap(lostIn).filter((language) => !this.lost.has(language));
    if (this.suspects.length > 0) this.commands = run.commands();
  }

  private note(languages: readonly Language[]): void {
    for (const language of languages) {
      if (this.lost.has(language)) continue;
      this.lost.add(language);
      if (!this.isStopped) this.run.lost(language);
    }
  }
}

function lostIn({ variables, words: [program = ''] }: Invocation): readonly Language[] {
  const find = (name: string): string | undefined => variables.find((one) => one.startsWith(`${name}=`));
  // Without the socket, as in a child of a test, an adapter would stay passive anyway.
  if (find(SOCKET_VARIABLE) === undefined) return [];
  return LANGUAGES.filter((language) => {
    const { value, variable } = loaderOf(language);
    return INTERPRETERS[language].test(basename(program)) && !find(variable)?.includes(value);
  });
}
