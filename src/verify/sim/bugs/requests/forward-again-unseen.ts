/**
 * Any write that the lost leader did not answer counts as not executed: its entry has no id, so no receipt shows it. In a scenario,
 * the search of the log finds nothing.
 */
import type { LogEntry } from '../../../../protocols/consensus/types.js';
import { RaftCore } from '../../../../protocols/raft/core.js';
import type { PlantedBug } from '../planted-bug.js';
import { alteringGroupMessages } from './altered-messages.js';

class SeesNoEntries extends RaftCore {
  override committedEntries(): readonly LogEntry[] {
    return [];
  }
}

export const forwardAgainUnseen: PlantedBug = {
  name: 'forward-again-unseen',
  title: 'a follower resends a write that a lost leader did not answer but may have proposed',
  story:
    "A follower forwards a client's write to the leader, which replicates it and fails before it " +
    'answers. The next leader commits the entry that it finds in its log, and the follower sends it the ' +
    'write again. A counter is incremented twice, or an overwritten value comes back.',
  source: 'redisraft #13 (a write replayed by a proxy); dissertation, section 6.3',
  makeCore: () => (options, recovered) => new SeesNoEntries(options, recovered),
  alterMessage: alteringGroupMessages((message) => {
    if (message.type !== 'forward') return message;
    const { firstOpen, incarnation } = message.order;
    return { ...message, order: { firstOpen, incarnation } };
  }),
};
