/** How long the manager waits for a node that leaves, and what it says if that is not enough. */
import { expect, test, vi } from 'vitest';
import { deskAfter } from '../memory/desk.js';

/** Longer than a stop or a drain may take on a machine that is not slow. */
const SLOW_MS = 8000;

test.each(['node stop n1', 'node restart n1', 'down'])(
  'on a slow machine, %s --timeout 100s does not kill a node that drains',
  async (command) => {
    const desk = await deskAfter('up --nodes 1');
    const node = desk.node('n1');
    const { terminate } = node;
    node.terminate = () => void node.after(SLOW_MS, terminate);
    desk.system.isSlow = true;
    const { code, stderr } = await desk.type(`${command} --timeout 100s`);
    expect([code, node.ending]).toEqual([0, 'exit code 0']);
    expect(stderr).not.toContain('killed');
  },
);

test.each([
  [true, 'after'],
  [false, 'before'],
])('if it is %s that the machine is slow, a node is removed %s the end of a long drain', async (isSlow) => {
  const desk = await deskAfter('up --nodes 2');
  const node = desk.node('n2');
  const answer = node.answer.bind(node);
  const drained = vi.fn();
  node.answer = (words, reply) => {
    if (words[0] === 'DRAIN') node.after(SLOW_MS, () => reply(drained() ?? 'OK'));
    else answer(words, reply);
  };
  desk.system.isSlow = isSlow;
  await desk.output('node remove n2 --timeout 100s');
  expect(drained).toHaveBeenCalledTimes(Number(isSlow));
});

test.each(['node stop n1', 'node restart n1', 'node restart n1 --json'])(
  '%s says that it has killed a node that did not stop',
  async (command) => {
    const desk = await deskAfter('up --nodes 1');
    desk.node('n1').terminate = () => undefined;
    expect((await desk.type(command)).stderr).toContain(
      'n1 of "default" did not stop in time, and was killed',
    );
  },
);
