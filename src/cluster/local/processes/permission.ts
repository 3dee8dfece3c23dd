/** Checks permissions for all nodes before an action changes any of them. */
import { maySignal, notPermitted, type ProcessIdentity } from './process-identity.js';

/** Throws `NOT_PERMITTED` if processes of `nodes` belong to another user, and names them. */
export function requirePermission(
  processes: ReadonlyMap<string, readonly ProcessIdentity[]>,
  nodes: readonly string[],
): void {
  const others = nodes.flatMap((node) => {
    const foreign = (processes.get(node) ?? []).filter((identity) => !maySignal(identity));
    return foreign.map(({ pid }) => `process ${pid} (${node})`);
  });
  if (others.length > 0) throw notPermitted(`Nothing was done: ${others.join(', ')}`);
}
