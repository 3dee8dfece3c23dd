/** The built transformer for Jest, in front of one that reads its files as ts-jest does. */
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { RUNTIME_NAME } from '../../../../src/verify/explore/adapters/overlap/protocol.js';
import { temporaryFolder } from '../../../temporary-folder.js';

/** Its compiler lasts as long as the process, and reads from the first `cacheFS` or else from the disk. */
const LIKE_TS_JEST = `let first;
exports.process = (_, file, { cacheFS }) => {
  first ??= cacheFS;
  return { code: first.get(file) ?? require('node:fs').readFileSync(file, 'utf8') };
};`;
const SOURCE = 'export const put = async (value: number) => await Promise.resolve(value);\n';

test('under ts-jest, every test file of a process is transformed', () => {
  const folder = realpathSync(temporaryFolder());
  const path = join(folder, 'ts-jest', 'index.cjs');
  mkdirSync(join(folder, 'ts-jest'));
  writeFileSync(path, LIKE_TS_JEST);
  const { createTransformer } = createRequire(import.meta.url)(
    '../../../../dist/adapters/overlap-jest-transformer.cjs',
  );
  for (const file of ['first.ts', 'second.ts'].map((name) => join(folder, name))) {
    writeFileSync(file, SOURCE);
    const transformer = createTransformer({ rules: [['[.]ts$', path, {}]] });
    expect(transformer.process(SOURCE, file, { cacheFS: new Map() }).code, file).toContain(RUNTIME_NAME);
  }
});
