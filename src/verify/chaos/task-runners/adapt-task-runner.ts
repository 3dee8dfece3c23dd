/** Keeps Turborepo and Wireit from reusing results, where no variable of task-caches.ts can do that. It runs in their own process. */
import { CommandLine } from '../../../base/text/command-line.js';
import { prepareWireit } from './wireit.js';

/** Returns the arguments that the program is to get. `program` is a real path. For `runFolder`, see `prepareWireit`. */
export function adaptTaskRunner(program: string, words: string[], runFolder: string | null): string[] {
  const tool = /\/(turbo|wireit)\/bin\/\1(\.js)?$/.exec(program)?.[1];
  if (tool === 'wireit') prepareWireit(process.cwd(), runFolder);
  if (tool !== 'turbo') return words;
  // These flags would override the variables, or conflict with them.
  const line = new CommandLine(words);
  line.remove('force|remoteonly|remotecachereadonly', 'switch');
  line.remove('cache|envmode', 'value');
  return line.words;
}
