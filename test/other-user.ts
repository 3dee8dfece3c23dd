/** A client that runs as a user without any rights. Only root can become one. */
import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';

export const CAN_BE_OTHER_USER = process.platform === 'linux' && process.geteuid?.() === 0;
export const OTHER_UID = 65534;

const CLIENT = `
  const [host, port, text, manner] = process.argv.slice(1);
  process.setgid(${OTHER_UID});
  process.setuid(${OTHER_UID});
  const socket = require('node:net').connect({ host, port }).on('error', () => {});
  if (manner === 'leaves') socket.write(text, () => process.exit());
  else socket.end(text).pipe(process.stdout);`;

/** Resolves with all that the server answers. */
export async function sendAsOtherUser(host: string, port: number, text: string): Promise<string> {
  return (await promisify(execFile)(process.execPath, ['-e', CLIENT, host, `${port}`, text])).stdout;
}

/** It blocks, so a server in this process accepts the connection only after the client has closed it. */
export function sendAndLeaveAsOtherUser(host: string, port: number, text: string): void {
  spawnSync(process.execPath, ['-e', CLIENT, host, `${port}`, text, 'leaves']);
}
