/** Any step of an operation can be the last. The campaigns try every place in every set-up. */
import { describe, expect, test } from 'vitest';
import { IS_CAMPAIGN } from '../../../seed.js';
import { atMost, disturbEverywhere, operationsOn, runTogether } from './trials.js';

describe.each([
  ['raft', { 'a failed call': 15, 'Ctrl-C': 8 }],
  ['paxos', atMost(1)],
  ['shards', atMost(1)],
] as const)('on %s', (setup, trialsMax) => {
  test.each(operationsOn(setup))(
    '%s can be killed, interrupted or fail at any point',
    async (name) => {
      expect(await disturbEverywhere(setup, name, IS_CAMPAIGN ? {} : trialsMax)).toEqual([]);
    },
    600_000,
  );
});

describe.each(IS_CAMPAIGN ? (['raft', 'paxos', 'shards'] as const) : (['raft'] as const))(
  'on %s',
  (setup) => {
    const names = operationsOn(setup);
    const pairs = names.flatMap((one) => names.map((other) => [one, other] as const));
    // The first command must succeed, but the nodes that an upgrade finds cannot have a proxy.
    test.each(pairs.filter(([one, other]) => other !== 'upgrade' || !one.endsWith('keep-connections')))(
      '%s can run beside %s',
      (one, other) => runTogether(setup, one, other),
    );
  },
);
