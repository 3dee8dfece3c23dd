/** Starts the server that only answers, in a process of its own, and ends it. */

import { execaNode } from 'execa';
import { builtFile } from '../../../base/system/built-file.js';
import type { ProtocolName } from '../protocols/protocols.js';

/** Calls `work` with the port of the server. */
export async function withAnsweringServer<T>(
  protocol: ProtocolName,
  valueBytes: number,
  signal: AbortSignal,
  work: (port: number) => Promise<T>,
): Promise<T> {
  const file = builtFile('cli', 'bench-answering-server.js');
  const child = execaNode(file, [protocol, String(valueBytes)], {
    nodeOptions: [],
    stdio: 'ignore',
    cleanup: false,
    reject: false,
  });
  try {
    const address = await child.getOneMessage().finally(() => signal.throwIfAborted());
    return await work((address as { readonly port: number }).port);
  } finally {
    child.kill();
    await child;
  }
}
