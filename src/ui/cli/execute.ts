/** Runs the command line; called by `launch.ts`. */

import { flush } from '@oclif/core/flush';
import { handle } from '@oclif/core/handle';
import { run } from '@oclif/core/run';
import { settings } from '@oclif/core/settings';
import { withoutPasswords } from '../../base/text/url-passwords.js';
import { guardStandardStreams, isReported, writeLastWords } from '../terminal/standard-streams.js';
import { describeError, formatReport } from './error-report.js';
import { commandFirst } from './flags/global-flags.js';
import { userDefaults } from './user-defaults.js';

/** `root`: the folder of the package. */
export async function execute(options: {
  readonly root: string;
  readonly removeUserDefaults: () => void;
}): Promise<void> {
  guardStandardStreams();
  process.on('uncaughtException', endByBug);
  // The commands are built already, whatever NODE_ENV says.
  settings.enableAutoTranspile = false;
  userDefaults.remove = options.removeUserDefaults;
  // The help and the hook for unknown commands read the words from here, too.
  process.argv = [...process.argv.slice(0, 2), ...commandFirst(process.argv.slice(2))];
  try {
    await run(process.argv.slice(2), { root: options.root, devPlugins: false, userPlugins: false });
    flush();
  } catch (error) {
    if (!(error instanceof Error)) throw error;
    // These errors are those of oclif and its plugins, which repeat the arguments.
    error.message = withoutPasswords(error.message, process.argv);
    error.stack = withoutPasswords(error.stack ?? '', process.argv);
    await handle(error);
  }
}

/** Reports uncaught errors like all others. */
function endByBug(error: unknown): void {
  // A library rethrows errors that `guardStandardStreams` has already reported.
  if (isReported(error)) return;
  const report = describeError(error, process.argv);
  writeLastWords(formatReport(report, (text) => text));
  if (process.env.DEBUG && error instanceof Error)
    writeLastWords(`${withoutPasswords(error.stack ?? '', process.argv)}\n`);
  process.exit(report.exitCode);
}
