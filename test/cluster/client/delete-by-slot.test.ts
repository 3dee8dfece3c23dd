import { expect, test } from 'vitest';
import { ClientError } from '../../../src/cluster/api/client-error.js';
import { deleteBySlot } from '../../../src/cluster/client/delete-by-slot.js';

const sent: string[] = [];

async function send([, ...keys]: readonly string[]): Promise<number> {
  sent.push(keys.join());
  if (keys[0] === 'down') throw new ClientError('NO_QUORUM', 'no leader', 'start nodes');
  if (keys[0] === 'lost') throw new ClientError('UNKNOWN_OUTCOME', 'no answer', 'read the key');
  if (keys[0] === 'bug') throw new TypeError('a bug');
  return keys.length;
}

test('the keys of one slot are deleted with one command', async () => {
  sent.length = 0;
  expect(await deleteBySlot({ send }, ['{a}1', 'b', '{a}2'])).toBe(3);
  expect(sent).toEqual(['{a}1,{a}2', 'b']);
});

test('an error never claims that nothing was done if keys of other slots were or may have been deleted', async () => {
  await expect(deleteBySlot({ send }, ['down', 'a'])).rejects.toThrow('Deleted 1 key, but failed');
  await expect(deleteBySlot({ send }, ['down', 'lost'])).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
  await expect(deleteBySlot({ send }, ['down'])).rejects.toBeInstanceOf(ClientError);
});

test('the failure of another slot does not hide a bug', async () => {
  await expect(deleteBySlot({ send }, ['lost', 'bug'])).rejects.toThrow(TypeError);
});
