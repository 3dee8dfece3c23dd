/** `conclave attach`. */
import { boolean, custom, string } from '@oclif/core/flags';
import type { AttachResult } from '../src/cluster/api/clusters.js';
import { clusterOption } from '../src/cluster/api/clusters.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { attachRequest, formatAttachResult, parseEndpoints } from '../src/ui/cli/clusters/attach-text.js';
import { ignored, type Rule } from '../src/ui/cli/flags/ignored-flags.js';
import { fileFlag, reading } from '../src/ui/cli/flags/value-flags.js';

const WITHOUT_TLS: Rule = [
  'no URL in --etcd starts with https://, so nothing is encrypted.',
  ({ flags }) => !String(flags.etcd).includes('https://'),
];

export default class Attach extends BaseCommand {
  static override summary = 'Use an etcd cluster that is already running.';
  static override description =
    `Gives a running etcd cluster a name, so that all commands work with it: data, status, the dashboard, the transfer of its leadership. Its keys and settings stay as they are, and conclave uses only the keys under the prefix. Nodes that others operate cannot be killed, paused or wiped.

Commands go through a gateway on this machine, which starts when it is needed and stops after a minute without use. With --gateway it keeps running, so that your applications can use etcd as if it were Redis.

Exits with code 1 if no member of etcd can be used.`;
  static override examples = [
    '<%= config.bin %> attach --etcd http://10.0.0.1:2379 --cluster staging',
    '<%= config.bin %> attach --etcd https://a:2379,https://b:2379 --cacert ca.pem --cert me.pem --key me.key -c prod',
    '<%= config.bin %> attach --etcd https://a:2379 --user app --password-file secret.txt --gateway',
  ];

  static override flags = {
    etcd: custom<readonly string[]>({ parse: reading(parseEndpoints) })({
      required: true,
      description: 'Client URLs of the members, separated by commas.',
      helpValue: 'URLS',
    }),
    cacert: fileFlag({
      description: 'Certificate that signed those of the members (default: the usual authorities).',
      helpValue: 'FILE',
      ...ignored(WITHOUT_TLS),
    }),
    cert: fileFlag({
      description: 'Your certificate, if etcd asks for one.',
      helpValue: 'FILE',
      dependsOn: ['key'],
      ...ignored(WITHOUT_TLS),
    }),
    key: fileFlag({
      description: 'The key of your certificate.',
      helpValue: 'FILE',
      dependsOn: ['cert'],
      ...ignored(WITHOUT_TLS),
    }),
    user: string({
      description: 'User of etcd, if it requires one.',
      helpValue: 'USER',
      dependsOn: ['password-file'],
    }),
    'password-file': fileFlag({
      description: 'File with the password of the user; "-" reads standard input.',
      helpValue: 'FILE',
      dependsOn: ['user'],
    }),
    prefix: string({
      description: 'Keys of conclave start with it in etcd (default: "conclave/").',
      helpValue: 'TEXT',
    }),
    gateway: boolean({ default: false, description: 'Keep the gateway running for applications.' }),
  };

  async run(): Promise<AttachResult> {
    const { flags } = await this.parse(Attach);
    const request = await attachRequest(this.clusterName(flags), flags, this.context);
    const result = await this.context.interruptible((signal) =>
      this.clusters.attach(request, { timeoutMs: this.timeoutMs(flags), signal }),
    );
    this.print(
      formatAttachResult(request, result, this.paint, clusterOption(this.clusters.named(request.name))),
    );
    return result;
  }
}
