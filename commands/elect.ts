/** `conclave elect`. */
import { hostname } from 'node:os';
import { string } from '@oclif/core/args';
import { boolean } from '@oclif/core/flags';
import type { BinaryString } from '../src/base/resp/reply.js';
import { toJsonField } from '../src/base/text/binary-text.js';
import { formatJson, toPrintable } from '../src/base/text/printable.js';
import { lockNameOf, lockValueOf } from '../src/cluster/api/lock-checks.js';
import type { LockHolder } from '../src/cluster/api/locks.js';
import { withKeys } from '../src/ui/cli/cluster-access.js';
import { HoldingCommand, holdingFlags } from '../src/ui/cli/locks/holding-command.js';

export default class Elect extends HoldingCommand {
  static override summary = 'Run a command as the elected leader, or show who leads.';
  static override description =
    `An election is a lock whose holder publishes a value, such as its address. Candidates lead in the order in which they came, each until its command ends. The token, the lease and the exit code are those of "conclave lock".

--observe prints the value of the present leader, and again whenever the leader changes, until Ctrl-C. It may skip one that leads only briefly. With --json, it prints one object per line, also when there is no leader.`;
  static override usage = [
    'elect NAME [VALUE] [--ttl TIME] [--wait TIME] -- COMMAND...',
    'elect NAME --observe',
  ];
  static override examples = [
    '<%= config.bin %> elect scheduler 10.0.0.5:8080 -- ./scheduler',
    '<%= config.bin %> elect scheduler --observe',
  ];

  static override args = {
    name: string({ required: true, ignoreStdin: true, description: 'Name of the election.' }),
    words: string({
      multiple: true,
      ignoreStdin: true,
      description:
        'VALUE for observers (default: the host name), then "--" and the command with its arguments.',
    }),
  };

  static override flags = {
    ...holdingFlags,
    observe: boolean({ description: 'Follow who leads instead of being a candidate.' }),
  };

  async run(): Promise<void> {
    const { args, flags } = await this.parse(Elect);
    const { command, own } = this.split([args.name, ...(args.words ?? [])]);
    const name = lockNameOf(args.name);
    this.isHarmless = flags.observe;
    if (flags.observe) {
      if ((args.words?.[0] ?? flags.ttl ?? flags.wait) !== undefined)
        throw this.wrongUsage('--observe takes no value, command, --ttl or --wait.');
      const access = await this.access(flags);
      return this.followCluster(access.backend, (signal) =>
        withKeys(access, async ({ locks }) => {
          for await (const leader of locks.observe(name, signal)) this.show(name, leader);
        }),
      );
    }
    if (!command?.length && this.context.ownsTerminal)
      throw this.wrongUsage('The command after "--" is missing, or else --observe.');
    if (own.length > 2) throw this.wrongUsage('Only a name and one value go before "--".');
    return this.hold(name, lockValueOf(own[1] ?? hostname()), command ?? [], flags);
  }

  private show(name: BinaryString, leader: LockHolder | null): void {
    if (this.jsonEnabled()) {
      const value = toJsonField('value', leader?.value ?? null);
      this.context.write(
        `${formatJson({ ...toJsonField('name', name), ...value, token: leader?.token ?? null })}\n`,
      );
    } else if (leader === null) this.remark('There is no leader.\n');
    else this.print(`${toPrintable(leader.value ?? leader.owner)}\n`);
  }
}
