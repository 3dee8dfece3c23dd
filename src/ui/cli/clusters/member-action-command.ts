/** The base of commands that change existing members: `node remove`, `node promote` and `node demote`. */
import { string } from '@oclif/core/args';
import type { MemberAction } from '../../../cluster/api/control.js';
import { SELECTOR_WORDS } from '../../../contracts/report/node-names.js';
import type { GlobalFlags } from '../base-command.js';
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
      description: `Nodes such as n1, n1,n3 or zone:b, or one of ${SELECTOR_WORDS.join(', ')}.`,
    }),
  };

  protected abstract readonly action: MemberAction;

  async run(): Promise<NodeActionOutput> {
    // The parser ignores inherited static fields, so they are passed explicitly.
    const { args, baseFlags, enableJsonFlag } = MemberActionCommand;
    const parsed = await this.parse({ args, baseFlags, enableJsonFlag, flags: this.ctor.flags ?? {} });
    const { flags } = parsed;
    const selector = flags.yes ? parsed.args.selector : await this.confirmed(parsed.args.selector, flags);
    return this.change(flags, (control, patience, onProgress) =>
      control.change(this.action, selector, patience, onProgress),
    );
  }

  /** At a prompt, asks before a removal. It then returns names, so that `leader` or `random` cannot come to mean other nodes. */
  private async confirmed(selector: string, flags: GlobalFlags): Promise<string> {
    if (this.action !== 'remove' || !this.asksAtPrompt) return selector;
    const backend = this.backend(flags);
    // A node that is still being added can be removed by its name, although it is no member yet.
    const names = /^n\d+$/.test(selector)
      ? [selector]
      : await backend.resolve([selector], this.timeoutMs(flags));
    await this.confirm(`Remove ${names.join(', ')} from "${backend.name}" for good?`);
    return names.join(',');
  }
}
