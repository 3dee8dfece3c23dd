/**
 * An installation of conclave whose nodes have a planted bug. Only its copy of `dist/node` differs, so everything that
 * judges the cluster is what users have.
 */
import { cpSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url));
const REPLACEMENT = fileURLToPath(new URL('./open-buggy-replica.ts', import.meta.url));
const COPIED = [
  'package.json',
  'oclif.manifest.json',
  'bin',
  'dist/cli',
  'dist/string-width',
  'dist/timeline',
];

export interface BuggyInstallation {
  /** The script that runs its commands. */
  readonly run: string;
  remove(): void;
}

/** Bugs outside the protocols, which the simulator cannot plant in a real node. Each replaces a piece of a source file. */
const MUTATIONS: Readonly<Record<string, readonly [file: string, right: string, wrong: string]>> = {
  'drain-skipped': ['/redis/stop-serving.ts', 'await clients.drain();', ''],
  'exit-instead-of-drain': ['/redis/stop-serving.ts', 'await clients.drain();', 'process.exit(0);'],
  'writes-fail-with-leader': [
    '/writes/write-router.ts',
    'else if (this.done.hasOvertaken(batch)) batch.answerAll',
    'else if (batch !== null) batch.answerAll',
  ],
};

/** `bug`: the name of a mutation, or of a planted bug of the simulator; null: none. */
export async function installWithBug(bug: string | null): Promise<BuggyInstallation> {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), `conclave-${bug ?? 'correct'}-`)));
  for (const part of COPIED) cpSync(join(ROOT, part), join(folder, part), { recursive: true });
  symlinkSync(realpathSync(join(ROOT, 'node_modules')), join(folder, 'node_modules'));
  const mutation = MUTATIONS[bug ?? ''];
  const bundle = await rolldown({
    input: join(ROOT, 'src/server/node/main.ts'),
    platform: 'node',
    transform: { define: { PLANTED_BUG: JSON.stringify(mutation === undefined ? bug : null) } },
    plugins: [
      {
        name: 'planted-bug',
        resolveId: (name, importer) =>
          name === './open-replica.js' && importer?.endsWith('/node/node.ts') ? REPLACEMENT : null,
        transform: (code, id) => {
          if (mutation === undefined || !id.endsWith(mutation[0])) return null;
          if (!code.includes(mutation[1])) throw new Error(`${id} no longer has: ${mutation[1]}`);
          return code.replace(mutation[1], mutation[2]);
        },
      },
    ],
  });
  await bundle.write({ file: join(folder, 'dist/node/main.js'), format: 'esm' });
  await bundle.close();
  return {
    run: join(folder, 'bin/run.js'),
    remove: () => rmSync(folder, { recursive: true, force: true }),
  };
}
