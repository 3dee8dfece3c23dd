/** Skips the copy of all registers that new voters need. */

import { Acceptor } from '../../../../protocols/paxos/acceptor.js';
import type { Scan } from '../../../../protocols/paxos/messages.js';
import type { PlantedBug } from '../planted-bug.js';
import { coreWith } from './core-with.js';

class ListsNothing extends Acceptor {
  override handleScan({ from, page, scan }: Scan): void {
    const { state } = this;
    const listed = { registers: [], next: null, size: 0, counter: state.counter.current };
    state.sendWhenDurable({ ...state.addressed(from), type: 'scanned', scan, page, ...listed });
  }
}

export const newVotersLackValues: PlantedBug = {
  name: 'new-voters-lack-values',
  title: 'new voters decide alone before they have a copy of every value',
  story:
    'An empty node replaces a dead one. Majorities of the new voters share no node with the old majorities that chose ' +
    'the values. A key that was not written since is missing on one of them, and the client reads an old value or none.',
  source: 'CASPaxos, section 2.3: "rescan"',
  exposedBy: ['members'],
  makePaxosCore: coreWith({ acceptor: ListsNothing }),
};
