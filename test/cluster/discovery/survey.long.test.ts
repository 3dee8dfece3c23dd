/** A project whose files exceed the limits of the survey. */
import { execFileSync } from 'node:child_process';
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { FILE_BYTES_MAX } from '../../../src/cluster/discovery/limits.js';
import { surveyProject } from '../../../src/cluster/discovery/survey.js';
import { folderWith } from './folder-with.js';

test('each file that cannot be read is named, and the others still count', () => {
  const levels = Array.from({ length: 40 }, (_, n) => `x${n + 1}: &x${n + 1} { <<: [*x${n}, *x${n}] }`);
  const folder = folderWith({
    '.env': `${Array.from({ length: 40 }, (_, n) => `V${n + 1}=x$V${n}$V${n}`).join('\n')}\nA=redis://localhost`,
    '.env.long': '\n'.repeat(FILE_BYTES_MAX + 1),
    'compose.aliases.yml': `x0: &x0 { a: b }\n${levels.join('\n')}\nservices: { web: *x40 }`,
    'compose.cycle.yml': 'services: &all { <<: *all }',
    'compose.many.yml': `services: {${Array.from({ length: 60 }, (_, n) => `s${n}: { env_file: many.env }`)}}`,
    'many.env': Array.from({ length: 1000 }, (_, n) => `M${n}=$M${n + 1}`).join('\n'),
    'compose.wrong.yml': 'services:\n  web: *nothing',
  });
  execFileSync('mkfifo', [join(folder, '.env.pipe')]);
  symlinkSync(join(folderWith({ secret: 'B=redis://localhost' }), 'secret'), join(folder, '.env.link'));
  symlinkSync('not-yet', join(folder, '.env.later'));
  const { findings, problems } = surveyProject(folder);
  expect(findings.map(({ name }) => name)).toEqual(['A']);
  expect(problems.toSorted()).toEqual(
    [
      /^.env.link leads outside the project/,
      /^.env.long is longer than 256 KiB/,
      /^.env.pipe is not a regular file/,
      /^compose.aliases.yml has more than 50,000 values/,
      /^compose.cycle.yml (is nested too deeply|has more than)/,
      /^compose.many.yml has more than 50,000 values in its env_file/,
      /^compose.wrong.yml, line 2 is not valid YAML/,
    ].map((pattern) => expect.stringMatching(pattern)),
  );
});
