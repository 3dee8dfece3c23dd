/** A computer in memory on which tests run the manager. It needs no cleanup, and its timeouts take no real time. */
import { ErrorReply, type Reply } from '../../../../src/base/resp/reply.js';
import { LocalClusters } from '../../../../src/cluster/local/local-clusters.js';
import { findNodeProcesses } from '../../../../src/cluster/local/processes/process-table.js';
import { Home } from '../../../../src/cluster/local/registry/home.js';
import { TEST_SEED } from '../../../seed.js';
import { runInProcess } from '../../../ui/cli/commands-in-process.js';
import { memoryMachine } from './machine.js';
import { type MemoryNode, nodesIn } from './node.js';
import { MemoryProcess, MemorySystem } from './system.js';

/** It must not exist, because modules below the manager look for their own files on the real disk. */
const HOME_FOLDER = '/nonexistent/conclave';

export class Computer {
  readonly system: MemorySystem;
  /** That of a process that never ends. */
  readonly home: Home;
  readonly clusters: LocalClusters;
  /** Sees each node before it has done anything, and may change how it behaves. */
  onNode: (node: MemoryNode) => void = () => undefined;

  constructor(seed = TEST_SEED, folder = HOME_FOLDER) {
    this.system = new MemorySystem(seed);
    this.home = this.homeOf(new MemoryProcess(this.system), folder);
    this.clusters = new LocalClusters(this.home, '/');
  }

  homeOf(process: MemoryProcess, folder = HOME_FOLDER): Home {
    return new Home(
      folder,
      memoryMachine(process, (node) => this.onNode(node)),
    );
  }

  /** Runs a command line. Commands on keys would use the real network, so use `ask` for those. */
  async run(...argv: string[]) {
    const outcome = (await runInProcess(this.home, argv, this.clusters))!;
    return { ...outcome, stdout: outcome.stdout.toString() };
  }

  /** The names of the nodes and endpoints that have a process, sorted. */
  running(cluster = 'default'): readonly string[] {
    return findNodeProcesses(this.home)
      .flatMap((one) => (one.cluster === cluster ? one.node : []))
      .sort();
  }

  node(id: string, cluster = 'default'): MemoryNode {
    const node = nodesIn(this.system).find(
      (one) => one.id === id && one.configuration.clusterName === cluster,
    );
    if (node === undefined) throw new Error(`${id} has no process`);
    return node;
  }

  /** Sends SET or a read to a node of the cluster `default`. */
  async ask(id: string, ...words: string[]): Promise<Reply> {
    const reply = await this.system.wait<Reply>((resolve) => this.node(id).answer(words, resolve));
    if (reply instanceof ErrorReply) throw new Error(reply.message);
    return reply;
  }
}
