import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { builtFile } from '../../../../src/base/system/built-file.js';

test("the worker loads no file with oclif, whose dependency a thread cannot find under Yarn's Plug'n'Play", () => {
  const files = new Set([builtFile('cli', 'simulation-worker.cjs')]);
  for (const file of files)
    for (const [, path] of readFileSync(file, 'utf8').matchAll(/(?:const|,) \w+ = require\("(\.[^"]+)"\)/g))
      files.add(join(dirname(file), path!));
  expect(files.size).toBeGreaterThan(1);
  expect([...files].filter((file) => /\("debug"\)|"ioredis"/.test(readFileSync(file, 'utf8')))).toEqual([]);
});
