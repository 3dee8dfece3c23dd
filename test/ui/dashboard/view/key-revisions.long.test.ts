/** The revisions of a key, in the view of keys. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { UserError } from '../../../../src/base/errors/user-error.js';
import { LivePast } from '../../../../src/ui/dashboard/live/live-past.js';
import { PlayedPast } from '../played-past.js';
import { Data, numbers, open } from './key-data.js';

async function openWith(played: PlayedPast, data: Data): ReturnType<typeof open> {
  const past = new LivePast(() => played);
  onTestFinished(() => past.close());
  const opened = await open(data, { past });
  await opened.sees(/keys? in all/);
  return opened;
}

test('a key that vanishes while it is open shows its revisions and earlier values, which cannot be changed', async () => {
  const played = new PlayedPast()
    .write('created', 'HSET user name Ann')
    .write('changed', 'HSET user city Oslo')
    .write('deleted', 'DEL user');
  const data = new Data().run('HSET user name Ann city Oslo');
  const { desk, refresh, screen, sees } = await openWith(played, data);
  desk.press('return');
  await sees(/city +Oslo.*v revisions/s);
  data.run('DEL user');
  refresh();
  await sees('The key no longer exists. v shows what happened to it.');
  desk.press('v');
  await sees(/▸ 3 .* deleted +DEL\n +2 .* changed +HSET city Oslo\n +1 .* created.*did not exist after/s);
  desk.press('down');
  await sees(/HISTORY: revision 2 .* user +hash, 2 fields\n.*\n +city +Oslo\n +name +Ann/);
  desk.press('return', '/', 'A', 'return');
  await sees(/HISTORY: revision 2 .* user +\/A.*Found 1 element/s);
  desk.press('C', 'return');
  await sees(/HISTORY: revision 2 .*ELEMENT of user/);
  expect(desk.copied).toEqual(['Ann']);
  for (const place of ['ELEMENT', '/A', '▸ city', 'REVISIONS']) {
    await sees(place);
    // No question takes the y, so it opens the prompt.
    desk.press('e', 't', 'd', 'y', 'escape');
    await sees('The history cannot be changed.');
    expect(screen.text).not.toMatch(/e edit|d delete/);
    desk.press('escape');
  }
  await sees('The key no longer exists.');
  expect(screen.text).not.toContain('HISTORY');
  expect(desk.actions.asked).toEqual([]);
});

test('revisions that the user moves past during a replay are never replayed', async () => {
  const played = new PlayedPast();
  for (const at of numbers(9)) played.write('changed', `SET k value-${Number(at) + 1}`);
  let finish = (): void => undefined;
  played.pace = new Promise((resolve) => {
    finish = resolve;
  });
  const { desk, sees } = await openWith(played, new Data().run('SET k now'));
  const use = vi.spyOn(desk.source.past as LivePast, 'use');
  desk.press('v');
  await sees(/REVISIONS of k.*Replaying up to 9/s);
  // The first two questions are the list and the newest value.
  for (const questions of [2, 3, 4]) {
    await expect.poll(() => use.mock.calls.length).toBe(questions);
    desk.press('down');
  }
  finish();
  await sees(/HISTORY: revision 6 .*\n\n +value-6/);
  expect(played.replayed).toEqual([9, 6]);
});

test('a name that the filter does not find has revisions, and no page divides those of a script', async () => {
  const played = new PlayedPast().write('changed', 'INCR gone', 5).write('changed', 'INCR gone', 5);
  for (const at of numbers(999)) played.write('changed', 'INCR gone', 6 + Number(at));
  const { desk, sees } = await openWith(played, new Data());
  desk.press('/', ...'gone', 'return', 'v');
  await sees(/REVISIONS of gone +page 1, more follow\n.*\n▸ 1004 /);
  desk.press('end');
  await sees(/page 2, the last\n.*\n +5 .*INCR\n +5 .*INCR\n▸ 0 +the oldest revision within reach/);
});

test('a failure is a sentence, the view recovers from it, and the process ends soon after the list is closed', async () => {
  const played = new PlayedPast().write('created', 'SET k old');
  played.failure = new UserError('PAST_DAMAGED', 'A file of the history is damaged.');
  const { desk, sees } = await openWith(played, new Data().run('SET k now'));
  expect(played.processes).toBe(0);
  desk.press('v');
  await sees('Cannot read: A file of the history is damaged.');
  played.failure = null;
  await sees(/HISTORY: revision 1 .*\n\n +old/);
  expect(played.processes).toBe(1);
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  desk.press('escape');
  vi.advanceTimersByTime(5000);
  expect(played.processes).toBe(0);
});

test('closing the list ends a replay at once', async () => {
  const played = new PlayedPast().write('created', 'SET k old');
  played.pace = new Promise(() => undefined);
  const { desk, sees } = await openWith(played, new Data().run('SET k now'));
  desk.press('v');
  await sees('Replaying up to 1');
  desk.press('escape');
  expect(played.processes).toBe(0);
});

test('z rewinds the key to the selected revision, or to just before its removal, and Z all keys', async () => {
  const played = new PlayedPast()
    .write('created', 'SET k* 1')
    .write('changed', 'SET k* 2')
    .write('deleted', 'DEL k*');
  const { desk, sees } = await openWith(played, new Data().run('SET k* 3'));
  const typed = (): string | undefined =>
    desk.controller.commands!.scrollback.lines.findLast(({ kind }) => kind === 'typed')?.text;
  desk.press('z');
  await sees('Press v first');
  desk.press('v');
  await sees('z brings it back, Z all keys.');
  desk.press('z');
  expect(typed()).toBe('rewind 2 --match="k\\\\*" --db 0');
  await sees('REWIND 2');
  desk.press('escape');
  await sees('z brings it back');
  desk.press('end');
  await sees('HISTORY: revision 1');
  desk.press('Z');
  expect(typed()).toBe('rewind 1');
});

test('v finds a key whose name begins other keys, and lists the changes of a prefix or of an empty database', async () => {
  const played = new PlayedPast().write('deleted', 'DEL user:3');
  const data = new Data().run('MSET user:30:a 1 user:30:b 2 user:31 3');
  const { desk, refresh, sees } = await openWith(played, data);
  desk.press('/', ...'user:', 'return', 'v');
  await sees('REVISIONS --LIMIT 3 --MATCH="USER:*"');
  desk.press('escape', '/', ...'user:3', 'return');
  await sees('3 keys found');
  desk.press('home', 'v');
  await sees(/REVISIONS of user:3\n.*deleted/s);
  desk.press('escape', 'escape');
  data.run('FLUSHALL');
  refresh();
  await sees('This database has no keys.');
  desk.press('v');
  await sees(/REVISIONS --LIMIT 3\n/);
});
