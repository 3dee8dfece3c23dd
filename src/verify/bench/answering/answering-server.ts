/** Starts the server that only answers, in a process of its own, and ends it. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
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
  const child = fork(file, [protocol, String(valueBytes)], { execArgv: [], stdio: 'ignore' });
  const ended = once(child, 'exit');
  const failed = ended.then(([code]) => {
    throw new Error(`the server that only answers ended with exit code ${code}`);
  });
  try {
    const started = once(child, 'message', { signal });
    const [address] = (await Promise.race([started, failed])) as [{ readonly port: number }];
    return await work(address.port);
  } finally {
    // It is expected to end now.
    failed.catch(() => undefined);
    child.kill();
    await ended;
  }
}
