import { expect, it } from 'vitest';
import { SlowScriptGate } from '../../../../src/server/replica/shared/slow-script-gate.js';

it('a slow script passes alone and in its place, and no request holds up the others for long', () => {
  const timers = new Set<() => void>();
  const deferred: (() => void)[] = [];
  const after = (_: number, action: () => void) => {
    timers.add(action);
    return () => void timers.delete(action);
  };
  const gate = new SlowScriptGate({ after, defer: (action) => deferred.push(action) }, (start) => start());
  const passed: string[] = [];
  const step = (action: () => void): string => {
    action();
    for (const each of deferred.splice(0)) each();
    return passed.splice(0).join('');
  };
  const enter = (names: string) => () => {
    for (const name of names) gate.enter(() => passed.push(name), name === 'S');
  };
  const leave = () => gate.leave();
  const timeOut = () => [...timers][0]?.();
  const steps = [enter('abScdSe'), leave, leave, leave, timeOut, timeOut, enter('f')];
  expect(steps.map(step)).toEqual(['ab', '', 'S', 'cd', 'S', 'e', 'f']);
  expect(timers.size).toBe(0);
});
