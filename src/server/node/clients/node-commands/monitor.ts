/** MONITOR: shows the commands that the clients of this node send. */

import { type BinaryString, OK, SimpleString } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import { quoteBytes } from '../../../../base/text/printable.js';
import { TOOL_COMMANDS } from '../../../../contracts/faults/tool-commands.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { Client } from '../context/server-context.js';
import { wallMicroseconds } from './time.js';

/** Of the arguments in one line. Quoting a request of many megabytes would take long, and clients limit lines. */
const SHOWN_BYTES_MAX = 8 * 1024;
/** As in Redis, commands for administrators are left out. CONFIG may also contain a password. */
const HIDDEN: ReadonlySet<string> = new Set([...TOOL_COMMANDS, 'ACL', 'CONFIG', 'MONITOR']);
const REDACTED = '(redacted)';

export const monitor: NodeBehaviour = {
  run: immediately((client) => {
    client.server.monitors.add(client);
    return OK;
  }),
};

/** Shows a command of `client`, as it was sent, to all other connections that monitor. */
export function showToMonitors(client: Client, words: readonly BinaryString[]): void {
  const { monitors } = client.server;
  if (monitors.size === 0 || client.isUnobserved) return;
  const name = upperCase(words[0] ?? '');
  if (HIDDEN.has(name)) return;
  const time = String(wallMicroseconds(client.server.information)).replace(/\d{6}$/, '.$&');
  const line = new SimpleString(
    `${time} [${client.database} ${client.address}] ${quoted(redacted(name, words))}`,
  );
  for (const each of monitors) if (each !== client) each.push(line);
}

/** The options of HELLO are not checked yet, so a password may be any of them. */
function redacted(name: string, words: readonly BinaryString[]): readonly BinaryString[] {
  if (name !== 'AUTH' && name !== 'HELLO') return words;
  const isShown = (word: BinaryString, at: number): boolean =>
    name === 'HELLO' && ((at === 1 && /^[23]$/.test(word)) || (at === 2 && /^(AUTH|SETNAME)$/i.test(word)));
  return words.map((word, at) => (at === 0 || isShown(word, at) ? word : REDACTED));
}

function quoted(words: readonly BinaryString[]): string {
  const shown: string[] = [];
  let bytesLeft = SHOWN_BYTES_MAX;
  for (const word of words) {
    shown.push(quoteBytes(word.slice(0, bytesLeft)));
    bytesLeft -= word.length + 1;
    if (bytesLeft < 0) return `${shown.join(' ')} "(truncated)"`;
  }
  return shown.join(' ');
}
