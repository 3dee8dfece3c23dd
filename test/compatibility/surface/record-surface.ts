/** Writes the files in `recorded`. Run it through record.js, from the root of the project. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { buildRelease } from '../build-release.js';
import { commandFacts, commandsOf, errorCodes, projectKeyFacts } from './command-facts.js';
import { outputFacts } from './output-facts.js';
import { SCRIPTS } from './scripts.js';
import { typeFacts } from './type-facts.js';

const [commit, ...parts] = process.argv.slice(2);
if (commit === undefined) throw new Error('Name the commit of a release.');
const root = await buildRelease(commit);

async function save(part: string, find: () => Promise<readonly string[]>): Promise<void> {
  if (parts.length > 0 && !parts.includes(part)) return;
  const facts = [...new Set(await find())].filter((fact) => !fact.endsWith(' ')).sort();
  writeFileSync(`test/compatibility/surface/recorded/${part}.txt`, `${facts.join('\n')}\n`);
  process.stdout.write(`${part}: ${facts.length} facts\n`);
}

await save('commands', async () => commandFacts(await commandsOf(root)));
await save('error-codes', async () => errorCodes(root));
await save('project-keys', async () => projectKeyFacts(root));
await save('types', async () => {
  await execa('npm', ['run', 'build'], { cwd: root });
  return typeFacts(root, () => true);
});
for (const [part, lines] of Object.entries(SCRIPTS)) {
  await save(part, async () => {
    // What differs between two runs is not promised.
    const first = new Set(await outputFacts(lines, join(root, 'bin/run.js')));
    return (await outputFacts(lines, join(root, 'bin/run.js'))).filter((fact) => first.has(fact));
  });
}
