/** Ignores that the highest token is replicated state. */
import type { Term } from '../../../../protocols/consensus/types.js';
import { DROP_SCRIPTS } from '../../../../server/store/commands/scripts/script-cache.js';
import { LockCommand } from '../../../../server/store/locks/handlers.js';
import { GROUP_KEYS } from '../../../../server/store/locks/lock-group.js';
import type { PlantedBug } from '../planted-bug.js';
import { rewritingCore } from './rewriting-core.js';

/** That command deletes any key of the internal database. */
const FORGET_LOCKS = { kind: 'single', database: 0, arguments: [DROP_SCRIPTS, ...GROUP_KEYS] } as const;

export const tokenReusedAfterFailover: PlantedBug = {
  name: 'token-reused-after-failover',
  title: 'tokens come from a counter that a new leader starts again',
  story:
    'A leader keeps its locks and the counter of their tokens in memory. It fails, and the next leader starts ' +
    'with none of them. A client gets a token that an earlier holder has had, so a resource that compares ' +
    'tokens cannot tell the two apart.',
  source: 'Kleppmann, "How to do distributed locking" (a fencing token increases with every grant)',
  workload: 'locks',
  makeCore: () => {
    let countedTerm: Term = 0;
    return rewritingCore(
      (command, entry) => {
        const isAcquire = command.kind === 'single' && command.arguments[0] === LockCommand.Acquire;
        if (!isAcquire) return command;
        const isAfterFailover = countedTerm !== 0 && countedTerm < entry.term;
        countedTerm = entry.term;
        return isAfterFailover ? FORGET_LOCKS : command;
      },
      // Without a time, tokens are only counted.
      () => 0,
    );
  },
};
