/** Runs one test file, after a build if it needs one: `npm run test:file -- FILE [-t NAME] [-u]`. */
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { planCommands } from './plan-commands.js';

const root = fileURLToPath(new URL('../..', import.meta.url));
try {
  // npm runs scripts in the root, and passes on the folder in which it was called.
  const commands = planCommands(root, process.env.INIT_CWD ?? '.', process.argv.slice(2));
  for (const [program, ...words] of commands) {
    const { error, status } = spawnSync(program, words, { cwd: root, stdio: 'inherit' });
    if (error) throw error;
    if (status !== 0) process.exit(status ?? 1);
  }
} catch (error) {
  console.error(`${error.message}\nUsage: npm run test:file -- FILE [-t NAME] [-u]`);
  process.exit(2);
}
