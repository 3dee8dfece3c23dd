/** When the leader of the metadata group lets a node be removed. */
import { expect, it } from 'vitest';
import { ErrorReply } from '../../../../../src/base/resp/reply.js';
import { newConfiguration } from '../../../../../src/protocols/consensus/configuration.js';
import { NO_CHANGE } from '../../../../../src/protocols/consensus/member-change.js';
import { Placements } from '../../../../../src/server/replica/engines/shards/moving/placements.js';
import { Directory } from '../../../../../src/server/replica/engines/shards/routing/directory.js';
import { makeLeader, start } from '../../../../protocols/raft/single.js';

const placed = (version: number) => ({
  ...newConfiguration(['n1', 'n2', 'n3']),
  placement: { version, weights: {} },
});

it('keeps a node while a shard acts on an older placement, which may still move a replica to it', () => {
  const core = start({ configuration: { ...placed(2), learners: ['n4'] } });
  makeLeader(core);
  const directory = new Directory(() => {});
  const placements = new Placements(core, { shards: 1, replicas: 3, redirects: false }, directory);
  const removeAt = (version: number) => {
    directory.learn('n2', { shard: 0, term: 1, commitIndex: version, configuration: placed(version) });
    return placements.complete({ ...NO_CHANGE, remove: ['n4'] });
  };
  expect(removeAt(1)).toEqual(
    new ErrorReply('TRYAGAIN shard 0 may still have a replica on n4; nothing was changed'),
  );
  expect(removeAt(2)).toMatchObject({ remove: ['n4'] });
});
