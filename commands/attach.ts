/** `conclave attach`. */
import { boolean, custom, string } from '@oclif/core/flags';
import { type AttachResult, clusterOption } from '../src/cluster/api/clusters.js';
import { PORT_MAX, PORT_MIN } from '../src/contracts/settings/cluster-settings.js';
import { BaseCommand } from '../src/ui/cli/base-command.js';
import { attachRequest, formatAttachResult, parseEndpoints } from '../src/ui/cli/clusters/attach-text.js';
import { settingFlag } from '../src/ui/cli/clusters/setting-flags.js';
import { tableColumnsOf } from '../src/ui/cli/command-context.js';
import { ignored, type Rule } from '../src/ui/cli/flags/ignored-flags.js';
import { fileFlag, reading, wholeFlag } from '../src/ui/cli/flags/value-flags.js';

const WITHOUT_TLS: Rule = [
  'no URL in --etcd starts with https://, so nothing is encrypted.',
  ({ flags }) => !String(flags.etcd).includes('https://'),
];

export default class Attach extends BaseCommand {
  static override summary = 'Use an etcd cluster that is already running.';
  static override description =
    `Gives a running etcd cluster a name, so that all commands work with it: data, status, the dashboard, the transfer of its leadership. Its keys and settings stay as they are, and conclave uses only the keys under the prefix. Nodes that others operate cannot be killed, paused or wiped.

Commands go through a gateway on this machine, which starts when it is needed and stops after a minute without use. With --gateway it keeps running, so that your applications can use etcd as if it were Redis. It serves only you and root, unless you give it a --client-password-file.

For a supervisor or a container, use --foreground. The same line works at every start. It logs to standard error, waits for etcd, and finishes running commands on SIGTERM. Other commands use this gateway, and never start it.

Exits with code 1 if no member of etcd can be used. With --foreground, it does so if etcd rejects the user at the start, or if the gateway dies.`;
  static override examples = [
    '<%= config.bin %> attach --etcd http://10.0.0.1:2379 --cluster staging',
    '<%= config.bin %> attach --etcd https://a:2379,https://b:2379 --cacert ca.pem --cert me.pem --key me.key -c prod',
    '<%= config.bin %> attach --etcd https://a:2379 --user app --password-file secret.txt --gateway',
    '<%= config.bin %> attach --etcd https://a:2379 -c prod --foreground --port 6379',
    '<%= config.bin %> attach --etcd https://a:2379 --standalone --client-password-file clients.txt',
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
      description: 'File with the password of that etcd user; "-" reads standard input.',
      helpValue: 'FILE',
      dependsOn: ['user'],
    }),
    'client-password-file': fileFlag({
      description: 'File with the password that clients of the gateway must send; "-" reads standard input.',
      helpValue: 'FILE',
    }),
    prefix: string({
      description:
        'Keys of conclave start with it in etcd (default: "conclave/", unless a cluster of another name has taken that).',
      helpValue: 'TEXT',
    }),
    'election-timeout': settingFlag(
      'election-timeout',
      'up',
      'The --election-timeout of the members, if it is above 1000 ms, so that requests outlast an election.',
    ),
    gateway: boolean({ default: false, description: 'Keep the gateway running for applications.' }),
    foreground: boolean({ description: 'Run the gateway until this command is stopped.' }),
    standalone: boolean({
      description: 'Show applications one Redis without cluster support. Implies --gateway.',
    }),
    tls: settingFlag('tls', 'up', 'Let the gateway speak only TLS to applications. Implies --gateway.'),
    'tls-cert-file': settingFlag('tls-cert-file'),
    'tls-key-file': settingFlag('tls-key-file'),
    'tls-ca-cert-file': settingFlag('tls-ca-cert-file'),
    port: wholeFlag(
      PORT_MIN,
      PORT_MAX,
    )({
      description: 'Port of the gateway on 127.0.0.1 (default: a free one). Implies --gateway.',
      helpValue: 'PORT',
    }),
  };

  async run(): Promise<AttachResult | undefined> {
    const { flags } = await this.parse(Attach);
    const request = await attachRequest(this.clusterName(flags), flags, this.context);
    if (flags.foreground) {
      const onLog = (text: string): void => {
        this.showNotices();
        this.context.writeMessage(text);
      };
      await this.context.interruptible((signal) =>
        this.clusters.runGateway(request, { timeoutMs: this.timeoutMs(flags), signal, onLog }),
      );
      return undefined;
    }
    const result = await this.context.interruptible((signal) =>
      this.clusters.attach(request, { timeoutMs: this.timeoutMs(flags), signal }),
    );
    this.print(
      formatAttachResult(
        request,
        result,
        this.paint,
        clusterOption(this.clusters.named(request.name)),
        tableColumnsOf(this.context),
      ),
    );
    return result;
  }
}
