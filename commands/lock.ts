/** `conclave lock`. */
import { string } from '@oclif/core/args';
import { lockNameOf } from '../src/cluster/api/lock-checks.js';
import { HoldingCommand, holdingFlags } from '../src/ui/cli/locks/holding-command.js';

export default class Lock extends HoldingCommand {
  static override summary = 'Run a command while holding a lock.';
  static override description =
    `Waits for the lock, first come first served, runs everything after "--", and releases the lock when the command ends. The command finds a number in CONCLAVE_FENCING_TOKEN that is higher than that of every earlier holder.

The lease is renewed while the command runs. If that fails, the command and its children get SIGTERM, and then SIGKILL, before the lease can run out. They are also killed if conclave is killed, or is suspended for too long.

Exits with the code of the command, with 128 plus the number of the signal that ended it, or with 127 if it does not exist. Exits with code 1 if the lock is lost, or not granted within --wait. With --json, only errors of conclave are JSON.`;
  static override usage = 'lock NAME [--ttl TIME] [--wait TIME] -- COMMAND...';
  static override examples = [
    '<%= config.bin %> lock deploy -- ./deploy.sh',
    '<%= config.bin %> lock backup --ttl 30s --wait 0 -- ./backup.sh',
    "<%= config.bin %> lock price -- sh -c 'conclave put price 12 --fence price:$CONCLAVE_FENCING_TOKEN'",
  ];

  static override args = {
    name: string({ required: true, ignoreStdin: true, description: 'Name of the lock.' }),
    command: string({
      multiple: true,
      ignoreStdin: true,
      description: 'Command with its arguments. In the REPL, leave it out to hold the lock until Ctrl-C.',
    }),
  };

  static override flags = holdingFlags;

  async run(): Promise<void> {
    const { args, flags } = await this.parse(Lock);
    const { command, own } = this.split([args.name, ...(args.command ?? [])]);
    if (command !== null && own.length > 1)
      throw this.wrongUsage('Only the name of one lock goes before "--".');
    await this.hold(lockNameOf(args.name), undefined, args.command ?? [], flags);
  }
}
