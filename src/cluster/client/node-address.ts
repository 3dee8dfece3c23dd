/** As in `n1 (127.0.0.1:7401)`. */
import { PROXY_WORD } from '../../contracts/members/proxy-name.js';
import type { NodeAddress } from '../api/backend.js';
export function describeAddress(address: NodeAddress): string {
  const host = address.host.includes(':') ? `[${address.host}]` : address.host;
  return `${address.role === 'proxy' ? PROXY_WORD : address.id} (${host}:${address.clientPort})`;
}
