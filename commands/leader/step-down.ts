/** `conclave leader step-down`. */
import { controlOf } from '../../src/cluster/api/backend.js';
import type { Leadership } from '../../src/cluster/api/status.js';
import { BaseCommand } from '../../src/ui/cli/base-command.js';

export default class LeaderStepDown extends BaseCommand {
  static override summary = 'Let the leader hand over to the node that is most up to date.';
  static override description =
    'Returns once the new leader has taken over. To choose the new leader: conclave leader transfer.';
  static override examples = ['<%= config.bin %> leader step-down'];

  async run(): Promise<Leadership> {
    const { flags } = await this.parse(LeaderStepDown);
    const control = controlOf(this.backend(flags));
    const timeoutMs = this.timeoutMs(flags);
    const leadership = await this.context.interruptible((signal) => control.stepDown({ timeoutMs, signal }));
    this.print(`${leadership.leader} leads in term ${leadership.term}\n`);
    return leadership;
  }
}
