import { expect, it } from 'vitest';
import { CallGate } from '../../../../src/server/etcd/client/call-gate.js';

function start() {
  const timers = new Set<() => void>();
  const gate = new CallGate({
    after: (_, action) => {
      timers.add(action);
      return () => void timers.delete(action);
    },
  });
  const seen: string[] = [];
  return { gate, seen, timers, note: (text: string) => (): void => void seen.push(text) };
}

it('a hold is confirmed once the running calls have ended, and later calls wait for the last hold', () => {
  const { gate, note, seen } = start();
  gate.pass(note('first'));
  const [one, other] = [gate.hold(note('idle')), gate.hold(note('idle'))];
  gate.pass(note('second'));
  gate.pass(note('third'));
  expect(seen.splice(0)).toEqual(['first']);
  gate.ended();
  one();
  expect(seen.splice(0)).toEqual(['idle', 'idle']);
  other();
  expect(seen).toEqual(['second', 'third']);
});

it('a hold ends by itself, and is answered even if a call hangs', () => {
  const { gate, note, seen, timers } = start();
  gate.pass(note('first'));
  const end = gate.hold(note('idle'));
  gate.pass(note('second'));
  for (const fire of timers) fire();
  end();
  expect(seen).toEqual(['first', 'idle', 'second']);
});
