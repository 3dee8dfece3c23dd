/** Forwards connections to etcd, and drops what etcd answers while it is muted. */
import { connect, createServer, type Server, type Socket } from 'node:net';

export class MutedProxy {
  isMuted = false;
  /** The proxy mutes itself when it forwards a request that has all of these texts. */
  mutingTexts: readonly string[] | null = null;
  private readonly clients = new Set<Socket>();
  private readonly server: Server;

  constructor(etcdPort: number) {
    this.server = createServer((client) => {
      const etcd = connect(etcdPort, '127.0.0.1');
      this.clients.add(client);
      client.on('data', (bytes) => {
        this.isMuted ||= this.mutingTexts?.every((text) => bytes.includes(text)) === true;
      });
      client.pipe(etcd);
      etcd.on('data', (bytes) => {
        if (!this.isMuted) client.write(bytes);
      });
      for (const [one, other] of [[client, etcd] as const, [etcd, client] as const]) {
        one.setNoDelay();
        one.on('error', () => undefined);
        one.on('close', () => other.destroy());
      }
      client.on('close', () => this.clients.delete(client));
    });
  }

  listen(port: number): Promise<void> {
    return new Promise((resolve) => this.server.listen(port, '127.0.0.1', resolve));
  }

  /** Ends all connections. New ones are not muted. */
  disconnect(): void {
    this.isMuted = false;
    this.mutingTexts = null;
    for (const client of this.clients) client.destroy();
  }

  close(): void {
    this.disconnect();
    this.server.close();
  }
}
