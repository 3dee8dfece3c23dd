/** What the dashboard learns of the members of an attached etcd while the gateway cannot show them. */
import { expect, test } from 'vitest';
import type { Observation } from '../../../../src/cluster/api/observation.js';
import { observingMembers } from '../../../../src/cluster/local/attached/attached-observer.js';
import type { ClusterRecord } from '../../../../src/cluster/local/registry/cluster-record.js';
import { simulate } from '../sim/world.js';

test('a gateway that is down, restarts or is rejected takes the blame, and the members stay', () =>
  simulate(async (world) => {
    const { engine } = world.gateway();
    const starting = engine.status();
    await world.until(() => engine.status().leader);
    const seen: Observation[] = [];
    const record = {
      attached: { access: { endpoints: [world.members[0]!.url] } },
    } as unknown as ClusterRecord;
    const observe = observingMembers(record, (observation) => seen.push(observation));
    for (const report of [engine.status(), null, starting, { ...engine.status(), rejected: true }])
      observe({ type: 'report', report } as Observation);
    expect(seen.filter(({ type }) => type === 'membership')).toHaveLength(1);
    expect(seen.flatMap((one) => (one.type === 'report' && one.node === 'e1' ? [one.obstacle] : []))).toEqual(
      [undefined, expect.stringContaining('does not answer'), undefined, expect.stringContaining('password')],
    );
  }));
