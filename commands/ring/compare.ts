/** `conclave ring compare`. */

import { custom } from '@oclif/core/flags';
import { WITHOUT_CLUSTER } from '../../src/ui/cli/flags/ignored-flags.js';
import { NODES_FLAG } from '../../src/ui/cli/flags/shared-flags.js';
import { reading } from '../../src/ui/cli/flags/value-flags.js';
import { type Comparison, compareMethods } from '../../src/ui/cli/ring/compare.js';
import { formatComparison } from '../../src/ui/cli/ring/compare-text.js';
import { type NamedNode, parseNodesOrCount } from '../../src/ui/cli/ring/node-names.js';
import { RingCommand, ringOptionFlags } from '../../src/ui/cli/ring/ring-command.js';
import { parseKeyCount } from '../../src/ui/cli/ring/sample-keys.js';

export default class RingCompare extends RingCommand {
  static override summary = 'Compare methods of consistent hashing.';
  static override description =
    'Measures the ring with each hash function and with bounded loads of 1.1, and multi-probe, jump, rendezvous and Maglev hashing. Shows how evenly each places keys, how many keys move when a node is added or removed, lookups per second, memory and build time. Needs no cluster.';
  static override examples = [
    '<%= config.bin %> ring compare',
    '<%= config.bin %> ring compare --nodes 100 --keys 1e6',
    '<%= config.bin %> ring compare --nodes a,b,c:2 --json',
  ];

  static override flags = {
    ...WITHOUT_CLUSTER,
    nodes: custom<readonly NamedNode[]>({ parse: reading(parseNodesOrCount) })({
      ...NODES_FLAG,
      default: parseNodesOrCount('10'),
      defaultHelp: async () => '10',
      description: 'Number of nodes, or a list such as a,b,c:2.',
      helpValue: 'COUNT|LIST',
    }),
    keys: custom<number>({ parse: reading(parseKeyCount) })({
      char: 'k',
      default: 1e6,
      defaultHelp: async () => '1e6',
      description: 'Number of keys to place.',
      helpValue: 'COUNT',
    }),
    'virtual-nodes': ringOptionFlags['virtual-nodes'],
  };

  async run(): Promise<Comparison> {
    const { flags } = await this.parse(RingCompare);
    const { nodes, keys } = flags;
    const progress = this.progress();
    const comparison = compareMethods({ nodes, keys, virtualNodes: flags['virtual-nodes'] }, (method) =>
      progress.update(`measuring ${method}`),
    );
    progress.clear();
    this.print(formatComparison(comparison, this.paint));
    return comparison;
  }
}
