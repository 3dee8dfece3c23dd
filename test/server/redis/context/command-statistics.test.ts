import { expect, it } from 'vitest';
import { startHost } from '../harness.js';

it('counts calls, rejections, failures and errors, also in transactions, until RESETSTAT', async () => {
  const client = await (await startHost()).connect();
  await client.ask('SET k x', 'set k', 'NOSUCH', 'client id', 'MULTI', 'INCR k', 'SET k 1', 'EXEC');
  await client.ask('MULTI', 'GET k', 'DISCARD');
  const text = String(await client.call('INFO commandstats errorstats'));
  expect(text).toMatch(/cmdstat_set:calls=2,usec=[1-9]/);
  expect(text.replace(/usec=\d+,usec_per_call=[\d.]+,/g, '').split('\r\n')).toEqual([
    '# Commandstats',
    'cmdstat_set:calls=2,rejected_calls=1,failed_calls=0',
    'cmdstat_client|id:calls=1,rejected_calls=0,failed_calls=0',
    'cmdstat_multi:calls=2,rejected_calls=0,failed_calls=0',
    'cmdstat_incr:calls=1,rejected_calls=0,failed_calls=1',
    'cmdstat_exec:calls=1,rejected_calls=0,failed_calls=0',
    'cmdstat_discard:calls=1,rejected_calls=0,failed_calls=0',
    '',
    '# Errorstats',
    'errorstat_ERR:count=3',
    '',
  ]);
  expect(await client.call('INFO')).not.toContain('cmdstat_');
  await client.call('CONFIG RESETSTAT');
  expect(String(await client.call('INFO all')).match(/(cmd|error)stat_[^:]+/g)).toEqual([
    'cmdstat_config|resetstat',
  ]);
});

it('counts a command under one name, however it is spelled', async () => {
  const client = await (await startHost()).connect();
  expect(await client.ask('SET k 1', 'set k 2', 'sEt k 3', 'Get k')).toEqual(['OK', 'OK', 'OK', '3']);
  expect(await client.call('INFO commandstats')).toContain('cmdstat_set:calls=3,');
});
