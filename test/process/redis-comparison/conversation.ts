/** Runs a script against one server, and records the bytes of each reply. */
import { connect, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { encodeRequest } from '../../../src/base/resp/encode-request.js';
import { ReplyDecoder } from '../../../src/base/resp/reply-decoder.js';
import type { Script } from './script.js';

/** Marks the end of the connection in the recorded bytes. */
const CLOSED = '<closed>';
/** Marks a missing reply. */
const NO_REPLY = '<no reply>';
/** Separates the replies to pipelined lines. */
const SEPARATOR = '<next line>';
/** Long, since replies may be late on a busy machine. */
const REPLY_MS_MAX = 20_000;
/** The source of a line after which a time to live of 1 ms is over. */
export const PAUSE = 'PAUSE';
const PAUSE_MS = 5;
const LIMITS = { replyBytesMax: 1 << 28, depthMax: 32 };

/**
 * Returns the bytes received for each line, as latin1, and then those received at the end of each connection.
 */
export async function play(
  script: Script,
  address: { readonly host: string; readonly port: number },
  protocol: 2 | 3,
): Promise<readonly string[]> {
  const connections = new Map<number, Connection>();
  const open = async (number: number): Promise<Connection> => {
    const connection = connections.get(number) ?? (await Connection.open(address));
    if (!connections.has(number) && protocol === 3) await connection.ask(encodeRequest(['HELLO', '3']));
    connections.set(number, connection);
    return connection;
  };
  try {
    await (await open(1)).ask(encodeRequest(['FLUSHALL']));
    const answers: string[] = [];
    for (const line of script.lines) {
      const connection = await open(line.connection);
      answers.push(await connection.ask(line.bytes, line.replies));
    }
    // In any state, the server must close a connection that the client closes.
    for (const connection of connections.values()) answers.push(await connection.end());
    return answers;
  } finally {
    for (const connection of connections.values()) connection.destroy();
  }
}

/** Like `play`, but much faster: it pipelines all lines on one connection, up to each `PAUSE`. */
export async function playAtOnce(
  script: Script,
  address: { readonly host: string; readonly port: number },
  protocol: 2 | 3,
): Promise<readonly string[]> {
  const connection = await Connection.open(address);
  try {
    await connection.ask(encodeRequest(['HELLO', String(protocol)]));
    // Only a node with shards accepts this. It then shows the keys of all shards.
    await connection.ask(encodeRequest(['SHARD', 'DEFAULT', 'ALL']));
    await connection.ask(encodeRequest(['FLUSHALL']));
    const separator = encodeRequest(['ECHO', SEPARATOR]);
    let received = '';
    for (let from = 0; from < script.lines.length;) {
      const pause = script.lines.findIndex(({ source }, at) => at >= from && source === PAUSE);
      const lines = script.lines.slice(from, pause === -1 ? undefined : pause + 1);
      const count = lines.reduce((sum, { replies }) => sum + replies + 1, 0);
      received += await connection.ask(
        Buffer.concat(lines.flatMap(({ bytes }) => [bytes, separator])),
        count,
      );
      if (pause !== -1) await sleep(PAUSE_MS);
      from += lines.length;
    }
    return received.split(`$${SEPARATOR.length}\r\n${SEPARATOR}\r\n`).slice(0, -1);
  } finally {
    connection.destroy();
  }
}

export class Connection {
  private readonly decoder = new ReplyDecoder(LIMITS);
  private received = '';
  private replies = 0;
  private ended = false;
  /** Called after every change, and with `true` on timeout. */
  private notify: (isLate: boolean) => void = () => {};

  private constructor(private readonly socket: Socket) {
    socket.on('data', (chunk: Buffer) => this.receive(chunk));
    socket.on('error', () => socket.destroy());
    for (const event of ['end', 'close']) {
      socket.on(event, () => {
        this.ended = true;
        this.notify(false);
      });
    }
  }

  static async open(address: { readonly host: string; readonly port: number }): Promise<Connection> {
    const socket = connect({ ...address, noDelay: true });
    await new Promise((resolve, reject) => socket.once('connect', resolve).once('error', reject));
    return new Connection(socket);
  }

  /**
   * Sends `bytes`, and returns everything received until there are `count` replies or the connection ends.
   */
  async ask(bytes: Uint8Array, count = 1): Promise<string> {
    if (!this.ended) this.socket.write(bytes);
    return this.takeOnce(() => this.replies >= count);
  }

  /** Closes the connection, and returns what is received after the last reply. */
  async end(): Promise<string> {
    this.socket.end();
    return this.takeOnce(() => false);
  }

  destroy(): void {
    this.socket.destroy();
  }

  private receive(chunk: Buffer): void {
    this.received += chunk.toString('latin1');
    this.decoder.push(chunk);
    while (this.decoder.next() !== undefined) this.replies += 1;
    this.notify(false);
  }

  /** Returns the received bytes once the condition holds or the connection has ended. */
  private async takeOnce(condition: () => boolean): Promise<string> {
    const deadline = setTimeout(() => this.notify(true), REPLY_MS_MAX);
    let late = false;
    while (!condition() && !this.ended && !late) {
      late = await new Promise<boolean>((resolve) => {
        this.notify = resolve;
      });
    }
    clearTimeout(deadline);
    return this.take() + (late ? NO_REPLY : '');
  }

  private take(): string {
    const taken = this.received + (this.ended ? CLOSED : '');
    this.received = '';
    this.replies = 0;
    return taken;
  }
}
