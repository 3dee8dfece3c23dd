/** Ignores that a leader may have been replaced without knowing it. */
import { LockCommand } from '../../../../server/store/locks/handlers.js';
import { decodeLock, tokenOf } from '../../../../server/store/locks/lock.js';
import type { PlantedBug } from '../planted-bug.js';

export const deposedLeaderRenews: PlantedBug = {
  name: 'deposed-leader-renews',
  title: 'a leader confirms the renewal of a lease before a majority has it',
  story:
    'A leader is cut off or paused, and the other nodes elect a new one. The old leader still tells a holder ' +
    'that its lease is renewed. The new leader never learns of that, lets the lease end, and gives the lock to ' +
    'the next client, while the first one relies on its renewal.',
  source: 'Raft, section 8; dissertation, section 6.4 (a leader must check that it has not been deposed)',
  workload: 'locks',
  exposedBy: ['partition'],
  wrapRaftLocks: (locks, engine) => ({
    run: (request, answer) => {
      const { lastApplied, lastLogIndex, role } = engine.status();
      const seemsCurrent = role === 'leader' && lastApplied === lastLogIndex;
      if (request.type !== 'renew' || !seemsCurrent) return locks.run(request, answer);
      const read = { kind: 'single', database: 0, arguments: [LockCommand.Read, request.name] } as const;
      engine.read(read, 'stale', (text) => {
        const token = tokenOf(decodeLock(text as string | null), request.owner);
        if (token !== null) answer(token);
        locks.run(request, token === null ? answer : () => undefined);
      });
      return () => undefined;
    },
  }),
};
