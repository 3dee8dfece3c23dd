/** A process in which a user runs a command. It gives the shipped functions what they need of a cluster on this machine. */
import type { ClientHost } from '../../../../base/host/client-host.js';
import { ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import type { CallWatcher, Keys, KeysOptions } from '../../../../cluster/api/keys.js';
import { ClusterKeys } from '../../../../cluster/client/cluster-keys.js';
import type { PastBackend } from '../../../../cluster/past/open-past.js';
import type { SnapshotBackend } from '../../../../cluster/transfer/in-place/take-snapshots.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import { type ClientWorld, noteSent, takeReply } from '../clients/client.js';
import { CLUSTER_ID, deployedAddressesOf, Program } from '../machine.js';

export const TIMEOUT_MS = 5000;

export class Terminal {
  readonly program: Program;
  readonly host: ClientHost;
  readonly backend: PastBackend & SnapshotBackend & { readonly syncsInBackground: boolean };
  /** Sees each command before it is sent, and may ask for its reply. */
  onCall: (words: readonly string[]) => ((reply: Reply) => void) | undefined = () => undefined;

  constructor(
    readonly world: ClientWorld,
    readonly name: string,
  ) {
    const { nodes, plan } = world;
    this.program = new Program(world, name);
    this.host = this.program.host;
    const ids = (): string[] => deployedAddressesOf(world).map(({ id }) => id);
    this.backend = {
      name: CLUSTER_ID,
      engine: plan.engine,
      traits: ENGINES[plan.engine],
      sharding: plan.sharding === undefined ? null : { ...plan.sharding, redirects: false },
      operations: [],
      syncsInBackground: plan.syncsInBackground === true,
      keys: async (options) => this.open(options),
      resolve: async (selectors) => (selectors.includes('all') ? ids() : selectors),
      describe: async () => ({
        nodes: nodes.map(({ id, isPaused, replica }) => ({ id, reachable: replica !== null && !isPaused })),
      }),
      explain: async (error) => error,
    };
  }

  open({ nodes, ...options }: Partial<KeysOptions> & Pick<KeysOptions, 'nodes'>): Keys {
    const { backend, host, name, world } = this;
    const all = world.random.of(name).sample(deployedAddressesOf(world), world.nodes.length);
    const keys = new ClusterKeys(
      {
        consistency: 'linearizable',
        timeoutMs: TIMEOUT_MS,
        ...options,
        host,
        members: () => all.filter(({ id }) => nodes?.includes(id) ?? true),
        password: null,
        cluster: () => ({ clusterId: CLUSTER_ID, engine: backend.engine }),
        sharding: backend.sharding,
      },
      backend.traits,
    );
    keys.watcher = this.watch;
    return keys;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.host.after(ms, resolve));
  }

  /** Puts each call among the steps of the run. The operations judge errors themselves. */
  private readonly watch: CallWatcher = ({ command: words, node }) => {
    const command = { words, answered: this.onCall(words) ?? ((): void => {}) };
    noteSent(this.world, this.name, node, command);
    return (reply) => takeReply(this.world, this.name, command, reply, reply instanceof ErrorReply);
  };
}
