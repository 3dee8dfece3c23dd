/** The reporter of a release's tests. It prints only the progress, because whether a failure matters is judged afterwards. */
import { writeFileSync } from 'node:fs';
import { stripVTControlCharacters } from 'node:util';
import type { Reporter, TestModule } from 'vitest/node';
import { OUTCOMES_FILE, type Outcome } from './judge.js';

interface Failure {
  readonly message: string;
  readonly stack?: string | undefined;
  readonly diff?: unknown;
}

function textOf({ diff, message, stack }: Failure): string {
  const text = (stack ?? message).replace(/\n +at .*(node_modules\/|node:|<anonymous>\)).*/g, '');
  return stripVTControlCharacters(`${text}\n${diff ?? ''}`).replaceAll(`${process.cwd()}/`, '');
}

/** An error of a file or of a hook belongs to no test, so it gets an outcome of its own. */
function outsideOfTests(file: string, title: string, errors: readonly Failure[]): readonly Outcome[] {
  return errors.length === 0 ? [] : [{ file, title, state: 'failed', errors: errors.map(textOf) }];
}

function outcomesOf(module: TestModule): readonly Outcome[] {
  const file = module.relativeModuleId;
  return [
    ...outsideOfTests(file, '(the whole file)', module.errors()),
    ...[...module.children.allSuites()].flatMap((one) => outsideOfTests(file, one.fullName, one.errors())),
    ...[...module.children.allTests()].map((test) => {
      const { errors = [], state } = test.result();
      return { file, title: test.fullName, state, errors: errors.map(textOf) };
    }),
  ];
}

export default class OutcomeReporter implements Reporter {
  onTestModuleEnd(module: TestModule): void {
    const seconds = Math.round(module.diagnostic().duration / 1000);
    console.log(`${String(seconds).padStart(5)} s  ${module.relativeModuleId}`);
  }

  onTestRunEnd(modules: readonly TestModule[], unhandled: readonly Failure[]): void {
    const outcomes = [...modules.flatMap(outcomesOf), ...outsideOfTests('', '(no file)', unhandled)];
    writeFileSync(OUTCOMES_FILE, JSON.stringify(outcomes));
  }
}
