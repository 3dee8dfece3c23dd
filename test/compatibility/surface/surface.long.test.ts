/** The rest of the public surface: what commands print and return when they run. */
import { expect, test } from 'vitest';
import { hasEtcd } from '../../server/etcd/etcd-cluster.js';
import { hasPseudoTerminal } from '../../ui/terminal/pseudo-terminal.js';
import { breaks, recorded } from './facts.js';
import { outputFacts } from './output-facts.js';
import { SCRIPTS } from './scripts.js';

test.for(Object.entries(SCRIPTS))(
  '%s: JSON, exit codes and Redis commands are as released',
  async ([part, lines], { skip }) => {
    skip(part === 'etcd' && !hasEtcd, 'needs etcd');
    skip(part === 'project' && !hasPseudoTerminal, 'needs a pseudo-terminal');
    expect(breaks(recorded(part), await outputFacts(lines))).toEqual([]);
  },
);
