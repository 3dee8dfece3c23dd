/** Most tests are about the nodes. An endpoint and its proxy would cost each of them two more processes. */
import type { Home } from '../../src/cluster/local/registry/home.js';

const ENDPOINT_FLAG = /^--(no-)?(endpoint|standalone|keep-connections|port|bind)\b/;

/** Whether the cluster that the command line names has yet to be created. */
export function isNewCluster(home: Home, args: readonly string[]): boolean {
  const name = args.find((_, at) => ['-c', '--cluster'].includes(args[at - 1] ?? '')) ?? 'default';
  return !home.machine.isThere(home.recordFile(name));
}

/** Adds `--no-endpoint` to an `up` or a `restore` that creates a cluster and has no flag about its endpoint. The cluster remembers it. */
export function withNodesOnly(home: Home, args: readonly string[]): readonly string[] {
  const [command = '', ...rest] = args;
  if (!['up', 'restore'].includes(command) || rest.some((word) => ENDPOINT_FLAG.test(word))) return args;
  return isNewCluster(home, args) ? [command, '--no-endpoint', ...rest] : args;
}
