/** `conclave ring simulate`. */
import { custom } from '@oclif/core/flags';
import { ignoredGlobals, withAny } from '../../src/ui/cli/flags/ignored-flags.js';
import { reading } from '../../src/ui/cli/flags/value-flags.js';
import { RingCommand, ringFlags } from '../../src/ui/cli/ring/ring-command.js';
import { parseKeyCount } from '../../src/ui/cli/ring/sample-keys.js';
import { formatSimulation, parseExcess, type Simulation, simulate } from '../../src/ui/cli/ring/simulate.js';

export default class RingSimulate extends RingCommand {
  static override summary = 'Place keys with bounded loads.';
  static override description =
    'Places keys one by one, with and without a limit of 1 + excess times the fair share per node. With the limit, a key whose owner is full goes to the next node of its preference list. Shows the load of each node, and how many keys are not on their owner.';
  static override examples = [
    '<%= config.bin %> ring simulate',
    '<%= config.bin %> ring simulate --nodes a,b,c,d --keys 1e6 --excess 0.05',
  ];

  static override flags = {
    ...ignoredGlobals({
      cluster: [['with --nodes, no cluster is used.', withAny('nodes')]],
      timeout: [['this command does not wait for the cluster.']],
    }),
    ...ringFlags,
    keys: custom<number>({ parse: reading(parseKeyCount) })({
      char: 'k',
      default: 1e5,
      defaultHelp: async () => '1e5',
      description: 'Number of keys to place.',
      helpValue: 'COUNT',
    }),
    excess: custom<number>({ parse: reading(parseExcess) })({
      char: 'e',
      default: 0.25,
      description: 'How far a node may exceed its fair share; 0.25 allows 1.25 times as much.',
      helpValue: 'NUMBER',
    }),
  };

  async run(): Promise<Simulation> {
    const { flags } = await this.parse(RingSimulate);
    const { keys, excess } = flags;
    const simulation = simulate(this.ring(flags), keys, excess);
    this.print(formatSimulation(simulation, this.paint));
    return simulation;
  }
}
