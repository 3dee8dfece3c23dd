/** As the first bytes of a connection, this request is answered by the endpoint itself, whatever state the nodes are in. */
export const HEALTH_CHECK = 'ENDPOINT PID\r\n';

export function healthReply(pid: number): string {
  return `:${pid}\r\n`;
}
