/** `conclave recover`. */
import { controlOf } from '../src/cluster/api/backend.js';
import type { ClusterStatus } from '../src/cluster/api/status.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { lossText, nextStepText } from '../src/ui/cli/clusters/recovery-text.js';
import { yesFlag } from '../src/ui/cli/flags/ignored-flags.js';
import { nodeFlag } from '../src/ui/cli/flags/value-flags.js';

export default class Recover extends BaseCommand {
  static override summary = 'Continue with one node after a majority was lost.';
  static override description =
    `The cluster keeps its name and continues with everything that the chosen node has, alone. Writes that only the lost nodes had are gone. The command says what that may be, and asks first. The lost nodes can never come back: the new cluster has another identity.

With shards, the node takes the newest copy of each shard from all intact nodes.

Refused while the cluster and each of its shards has a majority, or could have one. To replace a single lost node: <%= config.bin %> node replace.`;
  static override examples = [
    '<%= config.bin %> recover',
    '<%= config.bin %> recover --from n2 --yes --cluster big',
  ];

  static override flags = {
    from: nodeFlag('Name a node, such as n1.')({
      description: 'Node whose data to continue with, such as n2 (default: the one with the newest data).',
      helpValue: 'NODE',
    }),
    yes: yesFlag(),
  };

  async run(): Promise<ClusterStatus> {
    const { flags } = await this.parse(Recover);
    const backend = this.backend(flags);
    const control = controlOf(backend);
    const wanted = await this.wantedByFile(backend.name);
    const timeoutMs = this.timeoutMs(flags);
    const survivor = await this.context.interruptible((signal) =>
      control.examineSurvivor(flags.from ?? null, { timeoutMs, signal }),
    );
    if (survivor.isConfirmed) this.remark('Finishing the recovery that was interrupted.\n');
    else if (flags.yes) this.remark(`${lossText(survivor, Date.now())}\n`);
    else {
      const question = `${lossText(survivor, Date.now())}\nContinue "${backend.name}" with ${survivor.id} alone?`;
      await this.confirm(question);
    }
    const status = await this.context.interruptible((signal) =>
      control.recover(survivor, { timeoutMs, signal }, wanted),
    );
    this.print(nextStepText(backend, survivor));
    return status;
  }
}
