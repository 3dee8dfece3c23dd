/** As in `n1 (127.0.0.1:7401)`. */
import type { NodeAddress } from '../api/backend.js';
export function describeAddress(address: NodeAddress): string {
  const host = address.host.includes(':') ? `[${address.host}]` : address.host;
  return `${address.id} (${host}:${address.clientPort})`;
}
