/** How a note names the program that uses another Redis. */
import { expect, test } from 'vitest';
import { programName } from '../../../src/cluster/discovery/running-program.js';

test.each([
  ['/usr/bin/node --require ./hook.cjs worker.cjs', 'node worker.cjs'],
  ['node -r a.js --import ./b.mjs --loader c.mjs --require=./d.js src/main.tsx', 'node main.tsx'],
  ['node --experimental-loader ./hook.mjs worker', 'node'],
  ['node /shop/node_modules/.bin/ts-node worker.ts', 'node worker.ts'],
  ['node /shop/node_modules/.bin/jest --config jest.config.js', 'node jest'],
  ['ruby -r./hook.rb -r other.rb bin/jobs', 'ruby jobs'],
  ['java -javaagent:agent.jar -cp lib.jar -jar shop.jar', 'java shop.jar'],
  ['python3 -u worker.py --url redis://:secret@localhost/a.py', 'python3 worker.py'],
])('%s is called %s, also as one line', (line, name) => {
  expect([programName(line.split(' ')), programName([line])]).toEqual([name, name]);
});

test('paths may contain spaces', () => {
  expect(programName(['/my tools/node', '-r', '/my shop/hook.js', '/my shop/worker.js'])).toBe(
    'node worker.js',
  );
});
