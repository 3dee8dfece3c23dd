/** What follows a tour. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import {
  closingText,
  commandName,
  nameOfTour,
  offerTour,
  planOfTour,
} from '../../../../src/ui/learn/demo/after-tour.js';
import { temporaryUserFolder } from '../../../temporary-folder.js';

test('the next step can be typed, whether or not conclave is on the path', () => {
  const folder = temporaryUserFolder();
  const [own, ofNpm] = [join(folder, 'bin'), join(folder, 'node_modules', '.bin')];
  for (const each of [own, ofNpm]) {
    mkdirSync(each, { recursive: true });
    writeFileSync(join(each, 'conclave'), '');
  }
  expect(commandName({ PATH: `${ofNpm}:${own}` })).toBe('conclave');
  expect(commandName({ PATH: ofNpm, INIT_CWD: process.cwd() })).toBe('node bin/run.js');
  expect(commandName({ PATH: ofNpm, INIT_CWD: folder })).toContain(join(process.cwd(), 'bin/run.js'));
  expect(closingText(['raft', 'paxos'], 'node bin/run.js')).toMatch(
    /^The other tours:\n.* demo --ring\n.* demo --shards 12\n.*npm link.*\nYour turn: node bin\/run.js up\n$/,
  );
});

test('a long path to conclave makes no line too wide', () => {
  expect(closingText(['ring'], `node /${'x'.repeat(60)}/bin/run.js`)).toMatch(
    /npm link.*\nYour turn: conclave ring/,
  );
});

test.each([
  [['2'], 'paxos'],
  [['7', 'Ring'], 'ring'],
  [[''], null],
  [['q'], null],
  [[], null],
])('the answers %j to the offer, and then the end of the input, choose %s', async (answers, chosen) => {
  const [stdin, stdout] = [new PassThrough(), new PassThrough()];
  const left = [...answers];
  stdout.on('data', (text) => {
    if (String(text).includes('Type a number'))
      setImmediate(() => (left.length === 0 ? stdin.end() : stdin.write(`${left.shift()}\n`)));
  });
  expect(await offerTour(['raft'], { stdin, stdout }, new AbortController().signal)).toBe(chosen);
});

test('each offered tour is the one that runs', () => {
  const names = ['raft', 'paxos', 'ring', 'shards'] as const;
  expect(names.map((name) => nameOfTour(planOfTour(name, 'slow')))).toEqual(names);
});
