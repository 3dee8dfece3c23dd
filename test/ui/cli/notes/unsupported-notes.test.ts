/** The way of an unsupported command from a node's client port to its note. */

import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ErrorReply } from '../../../../src/base/resp/reply.js';
import { followUnsupported } from '../../../../src/cluster/local/backend/observers/follow-unsupported.js';
import { TOOL_NAME } from '../../../../src/contracts/faults/tool-commands.js';
import { unsupportedIn } from '../../../../src/server/node/front-end-host.js';
import { UnsupportedNotes } from '../../../../src/ui/cli/notes/unsupported-notes.js';
import { eventually } from '../../../eventually.js';
import { startHost } from '../../../server/redis/harness.js';
import { temporaryFolder } from '../../../temporary-folder.js';

async function startNode() {
  const file = join(temporaryFolder(), 'unsupported');
  const host = await startHost({ unsupportedFile: file });
  const client = await host.connect();
  const send = async (...lines: string[]) => {
    for (const line of lines) await client.call(line);
  };
  return { file, host, send };
}

function follow(file: string, notes = new UnsupportedNotes()) {
  const texts: string[] = [];
  notes.begin({ followUnsupported: (report) => followUnsupported(file, report) }, (text) => texts.push(text));
  onTestFinished(() => notes.end());
  const end = () => {
    notes.end();
    return texts.map((text) => /sent (.*?),/.exec(text)?.[1] ?? text);
  };
  return { end, notes, texts };
}

test('each unsupported command gets one note at once, with a page and without its arguments', async () => {
  const { file, send } = await startNode();
  const { end, texts } = follow(file);
  await send('reStore secret', 'RESTORE secret', 'function load secret', 'delifeq secret', 'SAVE');
  await send('MULTI', 'json.set secret', 'CL.THROTTLE secret', 'EXEC');
  await eventually(() => expect(texts).toHaveLength(6));
  expect(end()).toEqual(['RESTORE', 'FUNCTION LOAD', 'DELIFEQ', 'SAVE', 'JSON.SET', 'CL.THROTTLE']);
  expect(texts.join()).not.toMatch(/secret/i);
  for (const text of texts) expect(existsSync(/See (.*)/.exec(text)![1]!)).toBe(true);
});

test("repeats, typos, probes, ordinary errors and conclave's own clients add nothing to the file", async () => {
  const { file, send } = await startNode();
  follow(file);
  await send('VSIM a', 'VSIM b', 'HEXPIER a', 'JSON.SETT a', 'FUNCTION LAOD', 'GET', 'PAXOS STATUS');
  await send(
    'CLIENT CAPA redirect',
    'CLIENT MAINT_NOTIFICATIONS ON',
    `CLIENT SETNAME ${TOOL_NAME}`,
    'DUMP a',
  );
  expect(readFileSync(file, 'utf8')).toBe('missing\tVSIM\t\n');
});

test('a second dev notes only what is sent after it began, and the first one goes on', async () => {
  const { file, send } = await startNode();
  await send('FCALL a');
  expect(existsSync(file)).toBe(false);
  const first = follow(file);
  await send('VSIM a', 'DUMP a');
  await eventually(() => expect(first.texts).toHaveLength(2));
  const second = follow(file);
  await send('VSIM a', 'VADD a');
  expect(second.end()).toEqual(['VSIM', 'VADD']);
  expect(first.end()).toEqual(['VSIM', 'DUMP', 'VADD']);
});

test('a series of runs gets each note once, even if a cluster is deleted right after the command', () => {
  const notes = new UnsupportedNotes();
  const run = (...names: string[]) => {
    const file = join(temporaryFolder(), 'unsupported');
    const { end } = follow(file, notes);
    for (const name of names) unsupportedIn(file).callFailed([name], new ErrorReply('ERR unknown'));
    rmSync(file);
    return end();
  };
  expect([run('VSIM'), run('VSIM', 'DUMP')]).toEqual([['VSIM'], ['DUMP']]);
});

test('only the first CROSSSLOT explains hash tags', async () => {
  const { file, host, send } = await startNode();
  vi.spyOn(host.engine, 'read').mockImplementation((_command, _consistency, answer) =>
    answer(new ErrorReply('CROSSSLOT Keys')),
  );
  const { end } = follow(file);
  await send('MGET a b', 'SUNION a b');
  expect(end()).toEqual([expect.stringMatching(/MGET.*hash tag/s)]);
});

test('a file that cannot be written is only a warning', () => {
  expect(follow(temporaryFolder()).end()).toEqual([expect.stringMatching(/^Warning: .*EISDIR/)]);
});

test('a setting or a size that Redis accepts gets a note, unless conclave honours it', async () => {
  const { file, send } = await startNode();
  const { end, texts } = follow(file);
  for (const pair of [
    'timeout 60',
    'maxmemory 0',
    'appendonly YES',
    'hz x',
    'typo 1',
    'databases 1',
    'notify-keyspace-events ?',
    'maxmemory-policy allkeys-lru',
    'requirepass secret',
  ])
    await send(`CONFIG SET ${pair}`);
  await send(`GET ${'k'.repeat(100_000)}`, 'SET a b TYPO', 'SETRANGE a 999999999 a');
  expect(end()).toEqual(['CONFIG SET maxmemory-policy', 'CONFIG SET requirepass', 'GET']);
  expect(texts[0]).toContain('never evicts');
  expect(texts.join()).not.toContain('secret');
});

test('a string gets a note only if Redis would allow its length', async () => {
  const { file, send } = await startNode();
  for (const [offset, noted] of [
    ['x', []],
    [2 ** 32, []],
    [2 ** 28, ['SETRANGE', 'SETBIT', 'BITFIELD']],
  ]) {
    const { end } = follow(file);
    for (const start of ['SETRANGE k', 'SETBIT k', 'BITFIELD k SET u8']) await send(`${start} ${offset} 1`);
    expect(end()).toEqual(noted);
  }
});

test.each([
  ['bitop andor d a b', ['BITOP ANDOR']],
  ['XTRIM s MAXLEN ~ 0 LIMIT 5 acked', ['XTRIM ACKED']],
  ['XADD s NOMKSTREAM DELREF IDMP producer ACKED MINID 0 * a b', ['XADD DELREF', 'XADD IDMP']],
  ['XREADGROUP GROUP g c COUNT 1 CLAIM 10 STREAMS s >', ['XREADGROUP CLAIM']],
  ['ZUNION 2 a b WEIGHTS 1 2 AGGREGATE count', ['ZUNION AGGREGATE COUNT']],
  ['ZINTERSTORE d 1 a AGGREGATE COUNT', ['ZINTERSTORE AGGREGATE COUNT']],
  ['HSETEX h EX 5 NX FIELDS 1 a b', ['HSETEX NX']],
  ['MULTI; XTRIM s MAXLEN 0 KEEPREF; EXEC', ['XTRIM KEEPREF']],
  ['BITOP DIF d a b; XTRIM s MAXLEN 0 KEEPREFS; ZUNION 1 a AGGREGATE CUONT', []],
  ['BITOP NOT DIFF ONE ANDOR; XTRIM KEEPREF MAXLEN ACKED; XADD IDMP 0-0 ACKED DELREF', []],
  ['XREADGROUP GROUP CLAIM CLAIM COUNT x STREAMS CLAIM >; ZUNION 2 AGGREGATE COUNT TYPO', []],
])('%s gets notes on the options %j', async (lines, noted) => {
  const { file, send } = await startNode();
  const { end } = follow(file);
  await send(...lines.split('; '));
  expect(end()).toEqual(noted);
});
