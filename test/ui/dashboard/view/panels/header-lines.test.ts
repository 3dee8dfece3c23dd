import { expect, it } from 'vitest';
import type { Line } from '../../../../../src/base/text/span.js';
import type { Mode } from '../../../../../src/cluster/api/status.js';
import type { UsageReport } from '../../../../../src/contracts/report/usage-report.js';
import type { ClusterState } from '../../../../../src/ui/dashboard/model/cluster-state.js';
import type { Observation } from '../../../../../src/ui/dashboard/model/observation.js';
import { headerLines } from '../../../../../src/ui/dashboard/view/panels/header-lines.js';
import { viewNamesLine } from '../../../../../src/ui/dashboard/view/panels/view-names.js';
import { themeFor } from '../../../../../src/ui/dashboard/view/theme.js';
import { HEALTHY, membership, NOON_MS, stateAfter } from '../../cluster.js';

const textOf = (line: Line): string => line.map(({ text }) => text).join('');

function used(node: number, afterMs: number, given: Partial<UsageReport> | 'unreachable'): Observation {
  const idle = { uptimeMs: 9000 + afterMs, clients: 0, lastUsedMs: 0, reads: 0, writes: 0, keyCounts: [] };
  const usage = typeof given === 'string' ? given : { ...idle, ...given };
  return { type: 'usage', timeMs: NOON_MS + afterMs, host: '127.0.0.1', port: 7400 + node, usage };
}

function holding(node: number, shard: number, index: number, keys: number): Observation {
  return used(node, 0, { keyCounts: [{ shard, index, keys }] });
}

function header(observations: readonly Observation[], changes: Partial<ClusterState> = {}): string[] {
  const state = { ...stateAfter(...HEALTHY, ...observations), ...changes };
  const lines = headerLines(state, themeFor({ LC_ALL: 'C.UTF-8' }), 80, { showsApplication: true });
  return lines.map((line) =>
    line
      .map(({ text }) => text)
      .join('')
      .trimEnd(),
  );
}

const BUSY = [
  used(1, 0, { reads: 500 }),
  used(2, 0, {}),
  used(1, 1000, { clients: 60, reads: 20_500, keyCounts: [{ shard: 0, index: 9, keys: 1_000_000 }] }),
  used(2, 2000, { clients: 40, reads: 10_000, writes: 24_000 }),
];

it('sums up all nodes in 80 columns, and cuts a long name rather than a fact', () => {
  expect(header(BUSY, { cluster: 'the-shop-of-a-very-long-branch-3f9a1c2e' })).toEqual([
    '127.0.0.1:7401   1,000,000 keys   100 clients   25.0k reads/s   12.0k writes/s',
    'the-shop-of-a-very-long-bra… raft   ★ n1 leads   term 3   quorum 3/3   commit 17',
  ]);
});

it('names the bars of the requests, and shows neither on an idle cluster', () => {
  expect(header([used(1, 0, {}), used(1, 1000, { reads: 5 })])[0]).toMatch(/█ requests\/s$/);
  expect(header([used(1, 0, {}), used(1, 1000, {})])[0]).toMatch(/0 writes\/s$/);
});

it('shows the mode of the last start', () => {
  const started = (mode: Mode): Observation => ({
    type: 'membership',
    timeMs: NOON_MS,
    membership: { ...membership(), mode },
  });
  const fast = started({ backgroundSync: true, leaseReads: true });
  expect(header([...BUSY, fast])).toEqual([...header(BUSY), 'background sync']);
  expect(header([...BUSY, fast, started({})])).toEqual(header(BUSY));
});

it('forgets the load of a node that is down, restarted or removed', () => {
  expect(header([...BUSY, used(1, 2000, 'unreachable')])[0]).toMatch(/:7402 .* 40 clients +5.0k reads/);
  expect(header([...BUSY, used(1, 2000, { uptimeMs: 50, reads: 3 })])[0]).toContain(' 5.0k reads');
  expect(header([...BUSY, used(3, 9000, {})])[0]).toMatch(/:7403 .* 0 clients +0 reads/);
});

it('takes the keys of each shard once, from its newest replica, and shows no partial sum', () => {
  const replicas = [holding(1, 0, 5, 90), holding(2, 0, 6, 20), holding(3, 1, 2, 3)];
  expect(header(replicas, { shards: 2 })[0]).toContain(' 23 keys');
  expect(header(replicas, { shards: 3 })[0]).toContain(' ? keys');
});

it('does not believe a single acceptor that has missed a deletion', () => {
  expect(header([holding(1, 0, 0, 4), holding(2, 0, 0, 9), holding(3, 0, 0, 4)])[0]).toContain(' 4 keys');
});

it('shows leader, term and commit index from 40 columns on, and whether it is frozen', () => {
  const state = { ...stateAfter(...HEALTHY), cluster: 'the-shop-of-a-very-long-branch' };
  for (let width = 40; width <= 100; width++)
    for (const isFrozen of [false, true]) {
      const [line = ''] = headerLines(state, themeFor({}), width, { showsApplication: false, isFrozen }).map(
        textOf,
      );
      expect(line.slice(0, width)).toMatch(/n1 leads +term 3 .*commit 17/);
      expect(line.startsWith('FROZEN')).toBe(isFrozen);
    }
});

it('names the views in whole words', () => {
  const titles = 'overview registers links timeline ring messages locks keys app'.split(' ');
  expect([80, 40].map((width) => textOf(viewNamesLine(titles, 0, width)))).toEqual([
    '[1 overview] 2 registers 3 links 4 timeline 5 ring 6 msgs 7 locks 8 keys 9 app',
    '[1 overview] 2 regs 3 links 4 5 6 7 8 9',
  ]);
});
