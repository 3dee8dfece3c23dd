/** Gives Jest only the files that have a selected test, in an order that does not depend on earlier runs. */
import { requireFromJest } from './jest-modules.js';
import { type ProjectConfig, withOverlap } from './overlap/jest-config.js';
import { OVERLAP_VARIABLE } from './overlap/protocol.js';
import { isRerun, Selection } from './selection.js';

interface TestFile {
  readonly path: string;
  /** The files of a project share it. */
  readonly context: { readonly config: ProjectConfig };
}

/** A flag would replace the transformers of all projects, while here each file comes with those of its own. */
function transformed(files: TestFile[]): TestFile[] {
  const contexts = new Map(
    files.map(({ context }) => [context, { ...context, config: withOverlap(context.config) }]),
  );
  return files.map((file) => ({ ...file, context: contexts.get(file.context) ?? file.context }));
}

export default class Sequencer extends requireFromJest('@jest/test-sequencer') {
  sort(files: TestFile[]): TestFile[] {
    const selection = new Selection();
    const sorted = files
      .filter(({ path }) => selection.hasFile(path))
      .sort((a, b) => a.path.localeCompare(b.path));
    return process.env[OVERLAP_VARIABLE] ? transformed(sorted) : sorted;
  }

  /** Failures under faults must not count for the user's next `--onlyFailures`. */
  cacheResults(...args: unknown[]): void {
    if (!isRerun()) super.cacheResults(...args);
  }
}
