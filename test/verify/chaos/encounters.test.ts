import { expect, test } from 'vitest';
import { Encounters } from '../../../src/verify/chaos/encounters.js';

test('a fault meets a client that is connected at its start, or sends a command before its end', () => {
  const counts = { commands: 0, connections: 0 };
  const encounters = new Encounters(() => ({ ...counts }));
  const begin = (text: string): void => {
    encounters.reached('fault');
    encounters.began(text);
  };
  begin('over too early');
  encounters.ended('over too early');
  begin('healed too early');
  encounters.reached('repair');
  begin('a client comes and goes');
  counts.commands = 1;
  encounters.ended('a client comes and goes');
  counts.connections = 1;
  begin('an idle client');
  // This one is not possible, so it never begins.
  encounters.reached('fault');
  expect(encounters.total()).toBe(2);
});
