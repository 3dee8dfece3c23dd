/** A client that runs as a user without any rights. Only root can become one. */
import { execFile, spawnSync } from 'node:child_process';
import { promisify } from 'node:util';

export const CAN_BE_OTHER_USER = process.platform === 'linux' && process.geteuid?.() === 0;
export const OTHER_UID = 65534;

const CLIENT = `
  const [host, port, text, manner, ca] = process.argv.slice(1);
  process.setgid(${OTHER_UID});
  process.setuid(${OTHER_UID});
  const socket = require(ca ? 'node:tls' : 'node:net').connect({ host, port, ca }).on('error', () => {});
  if (manner === 'leaves') socket.write(text, () => process.exit());
  else socket.end(text).pipe(process.stdout);`;

/** Resolves with all that the server answers. With the certificate of an authority, the client speaks TLS. */
export async function sendAsOtherUser(host: string, port: number, text: string, ca = ''): Promise<string> {
  return (await promisify(execFile)(process.execPath, ['-e', CLIENT, host, `${port}`, text, 'stays', ca]))
    .stdout;
}

/** It blocks, so a server in this process accepts the connection only after the client has closed it. */
export function sendAndLeaveAsOtherUser(host: string, port: number, text: string): void {
  spawnSync(process.execPath, ['-e', CLIENT, host, `${port}`, text, 'leaves']);
}
