import { expect, it, onTestFinished, vi } from 'vitest';
import { startHost, until } from './harness.js';

it('isolates the node and heals it again, and records each change once', async () => {
  const host = await startHost();
  const client = await host.connect();
  expect(await client.ask('FAULT LIST', 'FAULT ISOLATE', 'fault isolate', 'FAULT LIST')).toEqual([
    [],
    'OK',
    'OK',
    ['n1.2: isolated'],
  ]);
  await client.call('HELLO 3');
  expect(await client.call('RAFT STATUS')).toMatchObject({ faults: ['isolated'] });
  expect(await client.call('INFO server')).toContain('injected_faults:isolated\r\n');
  expect(await client.ask('FAULT HEAL', 'FAULT HEAL', 'FAULT LIST')).toEqual(['OK', 'OK', []]);
  expect(host.events.recent(9)).toMatchObject([
    { type: 'faultsChanged', faults: ['isolated'] },
    { type: 'faultsChanged', faults: [] },
  ]);
});

it('disturbs single links by direction, and lists the faults', async () => {
  const host = await startHost();
  const client = await host.connect();
  expect(
    await client.ask(
      'FAULT LINK n2 OUT CUT',
      'fault link n2 in drop 0.25',
      'FAULT LINK n3 BOTH DELAY 50 JITTER 10',
      'FAULT LINK n3 IN DELAY 5',
      'FAULT LINK n3 IN DUPLICATE 1',
      'FAULT LINK n3 IN REORDER 100',
      'FAULT LINK n3 OUT THROTTLE 1000',
      'FAULT LIST',
    ),
  ).toEqual([
    ...Array(7).fill('OK'),
    [
      'n1.1: link to n2 is cut',
      'n1.2: link from n2 loses 25 % of messages',
      'n1.3: link to n3 delays messages by 50 to 60 ms',
      'n1.5: link from n3 delays messages by 5 ms',
      'n1.6: link from n3 delivers 100 % of messages twice',
      'n1.7: link from n3 reorders messages within 100 ms',
      'n1.8: link to n3 carries 1000 bytes per second',
    ],
  ]);
  expect(await client.ask('FAULT LINK n3 BOTH HEAL', 'FAULT LINK n2 IN DROP 0', 'FAULT LIST')).toEqual([
    'OK',
    'OK',
    ['n1.1: link to n2 is cut'],
  ]);
  expect(host.events.recent(1)).toMatchObject([{ type: 'faultsChanged', faults: ['link to n2 is cut'] }]);
  expect(await client.ask('FAULT ISOLATE', 'FAULT HEAL', 'FAULT LIST')).toEqual(['OK', 'OK', []]);
});

it('disturbs the disk, the clocks and the clients of the node', async () => {
  const host = await startHost();
  const client = await host.connect();
  expect(
    await client.ask(
      'FAULT DISK SLOW 1',
      'FAULT DISK FULL',
      'fault disk slow 2',
      'FAULT CLOCK SHIFT -5000',
      'FAULT CLOCK DRIFT 1.05',
      'FAULT CLIENT DELAY 1 FOR 60000',
      'FAULT LIST',
    ),
  ).toEqual([
    ...Array(6).fill('OK'),
    [
      'n1.2: disk is full',
      'n1.3: disk takes 2 ms longer',
      'n1.4: clock is 5 s behind',
      'n1.5: clock runs at 1.05 times its speed',
      expect.stringMatching(/^n1.6: clients get replies 1 ms later, \d+ s left$/),
    ],
  ]);
  expect(await client.ask('FAULT HEAL', 'FAULT LIST')).toEqual(['OK', []]);
});

it.each([
  ['DISK SLOW', 'syntax error'],
  ['DISK FULL 5', 'syntax error'],
  ['DISK BREAK', 'syntax error'],
  ['DISK SLOW soon', 'milliseconds must be an integer from 0 to 60000'],
  ['CLOCK STOP 1', 'syntax error'],
  ['CLOCK SHIFT 5s', 'the shift must be an integer number of milliseconds'],
  ['CLOCK DRIFT 100', 'rate must be a number from 0.1 to 10'],
  ['CLIENT DELAY', 'syntax error'],
  ['CLIENT CUT 5', 'syntax error'],
  ['CLIENT REFUSE FOR 0', 'milliseconds after FOR must be a positive integer'],
])('rejects %s', async (words, reason) => {
  const client = await (await startHost()).connect();
  expect(await client.ask(`FAULT ${words}`, 'FAULT LIST')).toEqual([`-ERR ${reason}`, []]);
});

it('ends a fault by its id, or when its time is over', async () => {
  const host = await startHost();
  const client = await host.connect();
  const stopped = vi.spyOn(Date, 'now').mockReturnValue(Date.now());
  onTestFinished(() => stopped.mockRestore());
  await client.ask('FAULT LINK * OUT DELAY 5 FOR 10000', 'FAULT LINK n2 IN CUT');
  expect(await client.call('FAULT LIST')).toEqual([
    'n1.1: link to all nodes delays messages by 5 ms, 10 s left',
    'n1.2: link from n2 is cut',
  ]);
  expect(await client.ask('FAULT HEAL n1.1', 'FAULT HEAL n1.1')).toEqual([
    'OK',
    '-ERR unknown fault. Faults of this node: n1.2',
  ]);
  stopped.mockRestore();
  await client.ask('FAULT HEAL', 'FAULT ISOLATE FOR 20');
  await until(() => host.events.recent(1)[0]?.type === 'faultsChanged' && host.faults.names.length === 0);
  expect(await client.call('FAULT LIST')).toEqual([]);
});

it('begins nothing if the fault cannot be saved', async () => {
  const host = await startHost({ faultsFolder: '/dev/null/faults' });
  const client = await host.connect();
  expect(await client.ask('FAULT ISOLATE', 'FAULT LIST')).toEqual([
    expect.stringMatching(/^-ERR the faults could not be saved: ENOTDIR/),
    [],
  ]);
});

it('rejects unknown subcommands and peers', async () => {
  const client = await (await startHost()).connect();
  expect(await client.ask('FAULT', 'FAULT BREAK', 'FAULT LINK n2 OUT', 'FAULT LINK n1 OUT CUT')).toEqual([
    "-ERR wrong number of arguments for 'fault' command",
    "-ERR unknown subcommand 'BREAK'. Try FAULT HELP.",
    "-ERR wrong number of arguments for 'fault|link' command",
    '-ERR unknown peer. Peers of this node: n2, n3',
  ]);
});

it.each([
  ['SIDEWAYS CUT', 'syntax error'],
  ['OUT BREAK', 'syntax error'],
  ['OUT FOR 5', 'syntax error'],
  ['OUT HEAL FOR 5', 'syntax error'],
  ['OUT CUT FOR 0', 'milliseconds after FOR must be a positive integer'],
  ['OUT CUT 1', 'syntax error'],
  ['OUT HEAL 1', 'syntax error'],
  ['OUT DROP', 'syntax error'],
  ['OUT DROP 0.1 0.2', 'syntax error'],
  ['OUT DELAY 5 JITTER', 'syntax error'],
  ['OUT DELAY 5 WITHIN 5', 'syntax error'],
  ['OUT DROP 1.1', 'probability must be a number from 0 to 1'],
  ['OUT DUPLICATE -1', 'probability must be a number from 0 to 1'],
  ['OUT DROP much', 'probability must be a number from 0 to 1'],
  ['OUT DELAY 60001', 'milliseconds must be an integer from 0 to 60000'],
  ['OUT DELAY 5 JITTER -1', 'milliseconds must be an integer from 0 to 60000'],
  ['OUT REORDER soon', 'milliseconds must be an integer from 0 to 60000'],
  ['OUT THROTTLE 0', 'bytes per second must be a positive integer'],
])('rejects the rule %s, and leaves the link unchanged', async (rule, reason) => {
  const client = await (await startHost()).connect();
  expect(await client.ask(`FAULT LINK n2 ${rule}`, 'FAULT LIST')).toEqual([`-ERR ${reason}`, []]);
});

it('ends a fault by the id that it would have had if ids were given out again', async () => {
  const client = await (await startHost()).connect();
  await client.ask('FAULT ISOLATE', 'FAULT ISOLATE', 'FAULT HEAL', 'FAULT LINK n2 BOTH CUT');
  expect(
    await client.ask('FAULT HEAL n1.1', 'FAULT LINK n3 IN CUT', 'FAULT HEAL n1.3', 'FAULT LIST'),
  ).toEqual(['OK', 'OK', 'OK', ['n1.4: link from n2 is cut']]);
});
