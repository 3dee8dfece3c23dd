/** Forgets promises in a restart: only accepted values are kept. */

import type { Reply } from '../../../../base/resp/reply.js';
import { PaxosCore } from '../../../../protocols/paxos/core.js';
import type { PaxosEffects, PersistRecords } from '../../../../protocols/paxos/effects.js';
import type { PaxosOptions } from '../../../../protocols/paxos/options.js';
import type { DurableState } from '../../../../protocols/paxos/records.js';
import type { PlantedBug } from '../planted-bug.js';

class ForgetsItsPromises extends PaxosCore<Reply> {
  constructor(options: PaxosOptions, recovered: DurableState) {
    const { floor } = recovered;
    super(options, recovered);
    recovered.floor = floor;
  }

  override takeEffects(): PaxosEffects<Reply> {
    const effects = super.takeEffects();
    return effects.persist === null ? effects : { ...effects, persist: withoutPromises(effects.persist) };
  }
}

/** Leaves out the promises that come with an accept. */
function withoutPromises({ records, sequence }: PersistRecords): PersistRecords {
  const kept = records.map((record) =>
    record.type === 'accepted' ? { ...record, promised: record.ballot } : record,
  );
  return { sequence, records: kept };
}

export const promiseNotPersisted: PlantedBug = {
  name: 'promise-not-persisted',
  title: 'an acceptor saves what it accepts, but not what it promises',
  story:
    'An acceptor promises a ballot, crashes, and restarts without the promise. It then accepts a ' +
    'delayed message with a lower ballot, which gives that ballot a majority as well: two proposers ' +
    'both believe that their value was chosen.',
  source: 'Paxos Made Simple, section 2.5: the acceptor "records its intended response in stable storage"',
  makePaxosCore: (options, recovered) => new ForgetsItsPromises(options, recovered),
};
