/** Ignores that the effects of a script must not depend on the node that applies them. */
import type { SingleCommand } from '../../../../server/store/command.js';
import type { PlantedBug } from '../planted-bug.js';
import { rewritingCore } from './rewriting-core.js';

export const scriptReadsOwnClock: PlantedBug = {
  name: 'script-reads-own-clock',
  title: 'each node uses its own clock for the id of an entry that a script adds to a stream',
  story:
    'A script adds an entry to a stream with XADD *, which makes an id from the time. Each node takes that ' +
    'time from its own clock when it applies the script, not from the log. The logs are equal and every ' +
    'client gets a right answer, but the replicas hold different streams.',
  source: 'Raft, section 2 (state machines are deterministic)',
  workload: 'all',
  makeCore: (clock) => {
    const withOwnTime = (effect: SingleCommand): SingleCommand => ({
      ...effect,
      arguments: effect.arguments.map((word) => (word === '*' ? `${clock.wallMs()}-*` : word)),
    });
    return rewritingCore((command) =>
      command.kind === 'transaction' ? { ...command, commands: command.commands.map(withOwnTime) } : command,
    );
  },
};
