/** Commands that are typed without the colon, and keys that are pressed alone. */
import { afterEach, expect, it, vi } from 'vitest';
import { SECOND_LETTER_MS } from '../../../../src/ui/dashboard/control/first-letters.js';
import { NO_CAPTION } from '../../../../src/ui/dashboard/source.js';
import { captionOf } from '../../../../src/ui/learn/demo/tour-caption.js';
import { pasteKey } from '../../../../src/ui/terminal/key-input.js';
import { event, membership, NOON_MS } from '../cluster.js';
import { open } from './typing-desk.js';

afterEach(() => void vi.useRealTimers());

it.for([
  ['K', 'kill n1', 'kill n1'],
  ['p', 'pause n1', 'pause n1'],
  ['s', 'stop n1', 'stop n1'],
  ['R', 'restart n1', 'restart n1'],
  ['L', 'transfer leadership to n1', 'transfer n1'],
  ['x', 'isolate n1', 'isolate n1'],
  ['h', 'heal n1', 'heal n1'],
  ['H', 'heal all nodes', 'heal all'],
  ['w', 'write a key through n1', 'write n1'],
  ['W', 'start continuous writes', 'steady writes n1'],
] as const)('%s alone says that it will %s, and then does', async ([key, intent, action]) => {
  const { controller, desk, line, send } = await open();
  send(key);
  vi.advanceTimersByTime(SECOND_LETTER_MS - 1);
  expect([controller.current().pending, desk.actions.asked]).toEqual([{ letters: key, intent }, []]);
  vi.advanceTimersByTime(10);
  expect([controller.current().pending, desk.actions.asked, line()]).toEqual([null, [action], null]);
});

it.for([
  ['k', { selected: 'n3' }],
  ['i', { explainsRule: true }],
  ['P', { group: ['n1'] }],
  ['D', { question: 'Remove n1 and its data for good?' }],
  ['a', { question: 'Add a node to the cluster?' }],
] as const)('%s acts at once', async ([key, state]) => {
  const { controller, send } = await open();
  send(key);
  expect(controller.current()).toMatchObject(state);
});

it.for([
  [[...'jK'], ['kill n2'], null],
  [[...'KjK'], ['kill n1', 'kill n2'], null],
  [['K', 'down', 'p'], ['kill n1', 'pause n2'], null],
  [[...'ay'], ['add'], null],
  [['K', 'escape'], [], null],
  [['p', 'backspace'], [], null],
  [[...'wwget'], ['write n1'], 'wget'],
  [[...'what'], [], 'what'],
  [[...'jput'], [], 'put'],
  [[...'.mode'], [], '.mode'],
] as const)('the quick keys %j do %j, and type %s', async ([keys, asked, text]) => {
  const { desk, line, type } = await open();
  type(keys);
  await vi.advanceTimersByTimeAsync(0);
  expect([desk.actions.asked, line()]).toEqual([asked, text]);
});

it.for([
  [['p', 'ut a 1'], 'put a 1'],
  [['ad', 'd'], 'add'],
  [['Dy'], null],
] as const)('the pieces %j of a slow connection do not act', async ([pieces, text]) => {
  const { desk, line, send, type } = await open();
  for (const piece of pieces) send(...piece);
  type('');
  expect([desk.actions.asked, line()]).toEqual([[], text]);
});

it('a second letter that has arrived during a stall is read before the key acts', async () => {
  const { desk, line, send } = await open();
  vi.useRealTimers();
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  send('p');
  vi.advanceTimersByTime(5000);
  send('u');
  await new Promise(setImmediate);
  expect([desk.actions.asked, line()]).toEqual([[], 'pu']);
});

it.for([
  ['its node has left', { nodes: membership().nodes.slice(1) }],
  ['another cluster has the name', { identity: 'another' }],
] as const)('a key that waits is dropped if %s', async ([, change]) => {
  const { desk, send, type } = await open();
  send('K');
  desk.source.feed({ type: 'membership', timeMs: NOON_MS, membership: { ...membership(), ...change } });
  type('');
  type('');
  expect(desk.actions.asked).toEqual([]);
});

it('in the view of keys, "exec" opens no editor', async () => {
  const { controller, line, type } = await open('keys');
  const edit = vi.spyOn(controller.keys!.actions, 'edit');
  type('exec');
  expect([line(), edit.mock.calls]).toEqual(['exec', []]);
});

it('the number of a view, entered at the prompt, shows that view', async () => {
  const { controller, line, type } = await open();
  type([':', '5', 'return']);
  expect([controller.current().view, line()]).toEqual(['ring', null]);
});

it.for([
  ['overview', [' ', ...'put a 1'], false],
  ['overview', [' ', pasteKey('put a 1')], false],
  ['overview', [' ', '<', ...'put a 1'], true],
  ['overview', [' ', ':', ...'put a 1'], true],
  ['application', [' ', ...'put a 1'], false],
  ['application', [' ', 'up', ...'put a 1'], true],
] as const)('in the view %s, the keys %j leave the screen frozen: %s', async ([view, keys, isFrozen]) => {
  const { controller, desk, line, type } = await open(view);
  desk.source.feed(event({ type: 'commitAdvanced', node: 'n1', term: 3, commitIndex: 18 }, 5000));
  type(keys);
  const frozen =
    view === 'application' ? controller.application?.isFrozen : controller.current().frozen !== null;
  expect([line(), frozen]).toEqual(['put a 1', isFrozen]);
});

it('Ctrl-C leaves a filter, and only then the dashboard', async () => {
  const { controller, desk, type } = await open();
  type(['/', 'x', 'ctrl-c']);
  expect([controller.current(), desk.hasLeft]).toMatchObject([{ typedLine: null, filter: '' }, false]);
  type(['ctrl-c']);
  expect(desk.hasLeft).toBe(true);
});

it.for([
  ['', ['kill leader']],
  [':', ['kill leader']],
  ['get a', ['get a']],
  ['/', []],
  ['D', []],
  ['P', []],
  ['9', []],
  [':5', []],
] as const)('after the keys "%s", Enter in a tour runs %j', async ([keys, lines]) => {
  const tour = {
    ...NO_CAPTION,
    suggestion: () => 'kill leader',
    keepsEnter: false,
    cue: () => null,
    onAnswer() {},
  };
  const { desk, type } = await open('overview', (controller) => captionOf(tour, controller));
  const run = vi.spyOn(desk.commandLine, 'run');
  type([...keys, 'return']);
  await vi.advanceTimersByTimeAsync(1);
  expect(run.mock.calls.map(([line]) => line)).toEqual(lines);
});
