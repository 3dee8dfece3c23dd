/** The base of commands that change existing members: `node remove`, `node promote` and `node demote`. */
import { string } from '@oclif/core/args';
import type { MemberAction } from '../../../cluster/api/control.js';
import { SELECTOR_WORDS } from '../../../contracts/report/node-names.js';
import { MemberCommand } from './member-command.js';
import type { NodeActionOutput } from './node-action-command.js';

export abstract class MemberActionCommand extends MemberCommand {
  /** oclif finds inherited flags only two classes up. */
  static override baseFlags = MemberCommand.baseFlags;
  static override enableJsonFlag = true;

  static override args = {
    selector: string({
      required: true,
      ignoreStdin: true,
      description: `Nodes such as n1 or n1,n3, or one of ${SELECTOR_WORDS.join(', ')}.`,
    }),
  };

  protected abstract readonly action: MemberAction;

  async run(): Promise<NodeActionOutput> {
    // The parser ignores inherited static fields, so they are passed explicitly.
    const { args, baseFlags, enableJsonFlag } = MemberActionCommand;
    const parsed = await this.parse({ args, baseFlags, enableJsonFlag, flags: {} });
    return this.change(parsed.flags, (control, patience, onProgress) =>
      control.change(this.action, parsed.args.selector, patience, onProgress),
    );
  }
}
