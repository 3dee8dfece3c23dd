/** `conclave play`. */

import { boolean, option } from '@oclif/core/flags';
import { OWN_ENGINE_NAMES } from '../src/contracts/report/engines.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { ignored, replacingYesFlag, UNDER_JSON, WITHOUT_CLUSTER } from '../src/ui/cli/flags/ignored-flags.js';
import { NODES_FLAG } from '../src/ui/cli/flags/shared-flags.js';
import { fileArgument, fileFlag, wholeFlag } from '../src/ui/cli/flags/value-flags.js';
import { planFlags } from '../src/ui/cli/sim/plan-flags.js';

export default class Play extends BaseCommand {
  static override summary = 'Step through Raft or Paxos by hand, one message at a time.';
  static override description =
    `A scenario drives conclave's real replicas without chance: it says which node times out and which message arrives. It needs no cluster. Without a name, lists the scenarios that come with conclave.

On a terminal, Enter steps forward and Left steps back. Each lesson asks you to predict one step. At any step you can deliver, drop or duplicate a message, time out or kill a node, and continue from there; ? lists all keys, and w saves your steps as a scenario. In a pipe, or with --text or --json, prints a transcript that is the same every time.

Exits with code 1 if an invariant or an expectation is broken. The manual describes how to write a scenario.`;
  static override examples = [
    '<%= config.bin %> play',
    '<%= config.bin %> play election',
    '<%= config.bin %> play figure-8 --bug commit-old-term',
    '<%= config.bin %> play --engine paxos --nodes 5',
    '<%= config.bin %> play my-scenario.txt --text',
    '<%= config.bin %> play figure-8 --html figure-8.html',
  ];

  static override args = {
    scenario: fileArgument({ ignoreStdin: true, description: 'Name of a scenario, or a file.' }),
  };

  static override flags = {
    ...WITHOUT_CLUSTER,
    bug: planFlags.bug,
    text: boolean({ description: 'Print a transcript on a terminal too.', ...ignored(UNDER_JSON) }),
    html: fileFlag({
      description: 'Save the steps as one web page for a projector, instead of showing them.',
      helpValue: 'FILE',
    }),
    yes: replacingYesFlag('html'),
    engine: option({ options: OWN_ENGINE_NAMES })({
      description: 'Open an empty cluster with this engine, instead of a scenario.',
      helpValue: 'ENGINE',
    }),
    nodes: wholeFlag(
      1,
      9,
    )({
      ...NODES_FLAG,
      description: 'Open an empty cluster with this many nodes (default: 3).',
    }),
  };

  async run(): Promise<void> {
    const { args, flags } = await this.parse(Play);
    const { runPlay } = await import('../src/ui/learn/play/run-play.js');
    await runPlay(
      { ...flags, name: args.scenario, isJson: this.jsonEnabled(), chooseOutput: this.outputs(flags) },
      this.context,
    );
  }
}
