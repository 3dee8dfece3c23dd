/** Bugs in the receipts of writes. Each replaces the receipts of every new store, and of every store that a snapshot has replaced. */
import { Receipts } from '../../../../server/store/receipts/receipts.js';
import { replicaOf, type Sabotage } from '../../world/replicas.js';
import type { PlantedBug } from '../planted-bug.js';

/** With this, nearly every entry is followed by a snapshot. */
const SMALL_LOG_BYTES = 100;

function replacingReceipts(replace: (real: Receipts) => Receipts): NonNullable<Sabotage['afterStep']> {
  const replaced = new WeakSet<Receipts>();
  return (replica, groups) => {
    for (const shard of groups) {
      const store = replicaOf(replica, shard)?.engine.store;
      if (store === undefined || replaced.has(store.receipts)) continue;
      store.receipts = replace(store.receipts);
      replaced.add(store.receipts);
    }
  };
}

class NotInSnapshots extends Receipts {
  override encoded(): Buffer {
    return new Receipts().encoded();
  }
}

class WithoutHorizon extends Receipts {
  override expire(timeMs: number): void {
    super.expire(timeMs);
    this.ofNodes.horizon = 0;
    this.ofClients.horizon = 0;
  }
}

class RefusingNothing extends Receipts {
  override refusalOf(): null {
    return null;
  }
}

export const receiptsNotInSnapshot: PlantedBug = {
  name: 'receipts-not-in-snapshot',
  title: 'a snapshot has the keys, but not the receipts of recent writes',
  story:
    'A node catches up from a snapshot, which covers a write whose reply was lost. It finds no receipt, takes ' +
    'the write for not done, and the write is sent again. A counter is incremented twice.',
  source: 'dissertation, sections 5.1 and 6.3',
  workload: 'failover',
  exposedBy: ['crash', 'partition'],
  isLikelyIn: ({ snapshotLogBytes }) => snapshotLogBytes <= SMALL_LOG_BYTES,
  afterStep: replacingReceipts(({ ofClients, ofNodes }) => new NotInSnapshots(ofNodes, ofClients)),
};

export const expiredReceiptMeansNotDone: PlantedBug = {
  name: 'expired-receipt-means-not-done',
  title: 'a write whose receipt has expired counts as not done',
  story:
    "The leader's clock jumps ahead, and all receipts expire. A client then asks about a write whose reply it " +
    'has lost, and is told that it never happened. It did, so sending it again makes it happen twice.',
  source: 'dissertation, section 6.3',
  workload: 'failover',
  exposedBy: ['clock-jump'],
  afterStep: replacingReceipts(({ ofClients, ofNodes }) => new WithoutHorizon(ofNodes, ofClients)),
};

export const writeAfterInquiry: PlantedBug = {
  name: 'write-after-inquiry',
  title: 'a leader takes a write whose client was already told that it was not done',
  story:
    "A client's node is paused before it has passed a write on. The client asks another node, learns that the " +
    'write is not in the log, and sends it again. Then the first node resumes, and its copy is done too.',
  source: 'dissertation, section 6.3',
  workload: 'failover',
  afterStep: replacingReceipts(({ ofClients, ofNodes }) => new RefusingNothing(ofNodes, ofClients)),
};
