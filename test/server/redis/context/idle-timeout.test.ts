import { expect, it } from 'vitest';
import { IdleTimeout } from '../../../../src/server/redis/context/idle-timeout.js';

it('after a long script, only a client that has sent nothing meanwhile is closed as idle', () => {
  const timeout = new IdleTimeout({ follow: () => {} } as never);
  timeout.seconds = 1;
  const closed = new Set<string>();
  const [active, idle] = ['active', 'idle'].map((name) => ({
    mayBeSilent: false,
    totals: { bytesIn: 0, bytesOut: 0 },
    destroy: () => closed.add(name),
  }));
  for (const nowMs of [0, 250, 3000]) timeout.sweep([active!, idle!], nowMs);
  active!.totals.bytesIn += 6;
  timeout.sweep([active!, idle!], 3250);
  expect([...closed]).toEqual(['idle']);
});
