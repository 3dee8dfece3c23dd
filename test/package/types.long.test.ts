/** The packed types compile in a strict project that has neither our sources nor the types of Node.js. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../temporary-folder.js';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
const COMPILER = createRequire(import.meta.url)
  .resolve('typescript/package.json')
  .replace('package.json', 'bin/tsc');

const PROGRAM = `
import { startCluster, UserError, type TestCluster } from 'conclave';
import { createRaftCore, decodeEntries, encodeEntries, LogEntry } from 'conclave/raft';
import { Ring } from 'conclave/ring';

export async function use(): Promise<string | null> {
  await using cluster: TestCluster = await startCluster({ nodes: 5, engine: 'raft' });
  const [killed]: readonly string[] = await cluster.kill('leader');
  await cluster.fault('delay', '10ms', '--from', killed ?? 'n1');
  await cluster.waitFor('commit>=3');
  // @ts-expect-error: not a condition.
  await cluster.waitFor('luck');
  // @ts-expect-error: nodes is a number.
  await startCluster({ nodes: '5' });
  return cluster.get('key');
}
export const isOurs = (error: unknown): boolean => error instanceof UserError && error.code !== '';
export const entries: LogEntry[] = decodeEntries(encodeEntries([new LogEntry(1, 1, 1, new Uint8Array())]));
export const others = [createRaftCore, Ring];
`;

test('a program in TypeScript can use every export of the package', () => {
  const folder = temporaryFolder();
  const installed = join(folder, 'node_modules', 'conclave');
  mkdirSync(installed, { recursive: true });
  const pack = ['pack', '--silent', '--ignore-scripts', '--pack-destination', folder];
  execFileSync('npm', pack, { cwd: ROOT, stdio: 'ignore' });
  const archive = readdirSync(folder).find((name) => name.endsWith('.tgz')) ?? '';
  execFileSync('tar', ['-xzf', join(folder, archive), '-C', installed, '--strip-components=1']);
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(folder, 'program.ts'), PROGRAM);
  const options = ['--strict', '--noEmit', '--target', 'es2022', '--module', 'nodenext', '--types', ''];
  const errors = outputOf(process.execPath, [COMPILER, ...options, 'program.ts'], folder);
  expect(errors).toBe('');
});

/** Also of a program that fails. */
function outputOf(program: string, args: readonly string[], cwd: string): string {
  try {
    return execFileSync(program, args, { cwd, encoding: 'utf8' });
  } catch (error) {
    return String((error as { stdout: string }).stdout);
  }
}
