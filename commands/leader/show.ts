/** `conclave leader show`. */
import { BaseCommand } from '../../src/ui/cli/base-command.js';

export default class LeaderShow extends BaseCommand {
  static override summary = 'Show the leader and its term.';
  static override description =
    'A majority has to confirm the leader. Exits with code 1 if the cluster has no leader; a Paxos cluster never has one.';
  static override examples = ['<%= config.bin %> leader show', '<%= config.bin %> leader show --json'];

  async run(): Promise<{ leader: string; term: number }> {
    const { flags } = await this.parse(LeaderShow);
    const { leader, term } = await this.backend(flags).leader(this.timeoutMs(flags));
    this.print(`${leader} leads in term ${term}\n`);
    return { leader, term };
  }
}
