/** `conclave node start`. */

import { boolean } from '@oclif/core/flags';
import { controlOf } from '../../src/cluster/api/backend.js';
import type { GlobalFlags } from '../../src/ui/cli/base-command.js';
import { NodeActionCommand, type NodeActionOutput } from '../../src/ui/cli/clusters/node-action-command.js';
import { yesFlag } from '../../src/ui/cli/flags/ignored-flags.js';

export default class NodeStart extends NodeActionCommand {
  static override summary = 'Start nodes that are down.';
  static override description =
    `Returns once the nodes answer and have applied their logs. Running nodes are left alone.

A node that may have lost the end of its log cannot vote until the others have restored it. With --accept-loss it can vote at once, but writes that it acknowledged last may be lost.`;
  static override examples = [
    '<%= config.bin %> node start n2',
    '<%= config.bin %> node start all',
    '<%= config.bin %> node start n1 --accept-loss',
  ];

  static override flags = {
    'accept-loss': boolean({
      description: 'Start even if the end of a log may be lost.',
    }),
    yes: yesFlag('accept-loss'),
  };

  protected readonly action = 'start';

  override async run(): Promise<NodeActionOutput> {
    const { args, baseFlags, enableJsonFlag } = NodeActionCommand;
    const parsed = await this.parse({ args, baseFlags, enableJsonFlag, flags: NodeStart.flags });
    const { selector } = parsed.args;
    if (parsed.flags['accept-loss']) await this.acceptLoss(selector, parsed.flags);
    return this.act(selector, parsed.flags);
  }

  /** Asks for confirmation, with the possible loss of each node. */
  private async acceptLoss(selector: string, flags: GlobalFlags & { readonly yes: boolean }): Promise<void> {
    const control = controlOf(this.backend(flags));
    const losses = await control.losses(selector);
    if (losses.length === 0) return;
    const reasons = losses.map(({ id, reason }) => `${id}: ${reason}.\n`).join('');
    if (!flags.yes) await this.confirm(`${reasons}Accept this loss?`);
    for (const loss of losses) await control.acceptLoss(loss, { timeoutMs: this.timeoutMs(flags) });
  }
}
