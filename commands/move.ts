/** `conclave move`. */

import { boolean, string } from '@oclif/core/flags';
import { toBinary } from '../src/base/text/binary-text.js';
import { clusterChanged } from '../src/cluster/api/clusters.js';
import { runMove } from '../src/cluster/transfer/move/run-move.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { EXIT_REFUSED } from '../src/ui/cli/error-report.js';
import { ignoredGlobals, yesFlag } from '../src/ui/cli/flags/ignored-flags.js';
import { fileFlag } from '../src/ui/cli/flags/value-flags.js';
import { literalRemark } from '../src/ui/cli/keys/literal-pattern.js';
import { moveSides, sideFlag } from '../src/ui/cli/move/move-sides.js';
import { formatMoved, hasCarriedAll, movedToJson } from '../src/ui/cli/move/move-text.js';
import { refusedError } from '../src/ui/cli/move/refused-error.js';

/** How often a log gets a line of progress. */
const LINE_MS = 5000;

export default class Move extends BaseCommand {
  static override summary = 'Copy all keys of a cluster to another one, or from or to Redis.';
  static override description =
    `Copies values of all types, expiry times and databases while both clusters run, then reads both again and compares their digests. The source keeps its keys.

After an interruption or a failure, run the same command again: it copies only what is missing. Keys that change in the source meanwhile are copied again, and those that are deleted there are deleted in the target. Exits with code 1 if the source changes faster than it can be copied.

Refuses a target that already has keys, unless the same unfinished move wrote them. With --wipe, the target becomes equal to the source: keys that both have get the value of the source, and all others are deleted. That also copies what has changed since an earlier move.

Either side may be a URL of Redis 7 or later, or of any node of a Redis Cluster: redis://HOST:PORT, or rediss:// with TLS. With /NUMBER at its end, only that database takes part, as database 0 of the other side. Keys of types that conclave lacks are named and left behind, and the exit code is 1. The same holds for the state of XNACK, IDMP and XCFGSET in a stream. Cached scripts and functions are not copied.`;
  static override examples = [
    '<%= config.bin %> move --from default --to big',
    '<%= config.bin %> move --from default --to big --prefix user:',
    '<%= config.bin %> move --from default --to big --wipe --yes --json',
    '<%= config.bin %> move --from redis://localhost:6379 --to default',
    '<%= config.bin %> move --from default --to rediss://app@cache:6380 --to-password-file secret.txt --cacert ca.pem',
  ];

  static override flags = {
    ...ignoredGlobals({ cluster: [['--from and --to name the clusters.']] }),
    from: sideFlag('from')({
      required: true,
      description: 'Cluster, or URL of Redis, to copy from.',
      helpValue: 'CLUSTER',
    }),
    to: sideFlag('to')({
      required: true,
      description: 'Cluster, or URL of Redis, to copy to.',
      helpValue: 'CLUSTER',
    }),
    prefix: string({
      default: '',
      description: 'Copy only keys that start with this text, and leave all others alone.',
      helpValue: 'TEXT',
    }),
    wipe: boolean({ description: 'Overwrite and delete the keys that the target has already.' }),
    'from-password-file': fileFlag({
      description: 'File with the password for the URL in --from; "-" reads standard input.',
      helpValue: 'FILE',
    }),
    'to-password-file': fileFlag({
      description: 'File with the password for the URL in --to; "-" reads standard input.',
      helpValue: 'FILE',
    }),
    cacert: fileFlag({
      description: 'Certificate that signed that of Redis (default: the usual authorities).',
      helpValue: 'FILE',
    }),
    cert: fileFlag({
      description: 'Your certificate, if Redis asks for one.',
      helpValue: 'FILE',
      dependsOn: ['key'],
    }),
    key: fileFlag({ description: 'The key of your certificate.', helpValue: 'FILE', dependsOn: ['cert'] }),
    yes: yesFlag('wipe'),
  };

  async run(): Promise<unknown> {
    const { flags } = await this.parse(Move);
    for (const side of [flags.from, flags.to]) if (typeof side === 'string') await this.wake(side, flags);
    const sides = await moveSides(flags, this.clusters, this.context);
    const { from, to } = sides;
    this.remark(literalRemark(flags.prefix, 'prefix', () => 'Give only the text with which the keys begin.'));
    if (flags.wipe && !flags.yes) {
      await this.confirm(`Replace the keys of cluster "${to.name}" by those of "${from.name}"?`);
      for (const { clusterId, engine, name } of [from, to]) {
        if (engine !== 'redis' && this.clusters.open(name).clusterId !== clusterId)
          throw clusterChanged(name);
      }
    }
    const request = {
      ...sides,
      prefix: toBinary(flags.prefix),
      wipe: flags.wipe,
      timeoutMs: this.timeoutMs(flags),
    };
    const moved = await this.context.interruptible((signal) =>
      runMove(request, signal, this.progress(LINE_MS)),
    );
    if (!hasCarriedAll(moved)) this.context.setExitCode(EXIT_REFUSED);
    this.print(formatMoved(request, moved));
    const refusal = refusedError(moved.refused);
    if (refusal !== null) throw refusal;
    return movedToJson(request, moved);
  }
}
