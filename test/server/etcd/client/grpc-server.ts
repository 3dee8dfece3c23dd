/** A server for gRPC calls that can also misbehave, as a proxy in front of etcd may. */
import { createServer, type ServerHttp2Session, type ServerHttp2Stream, type Settings } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { onTestFinished } from 'vitest';

/** Before each message: whether it is compressed, and its length. */
const PREFIX_BYTES = 5;

export interface ReceivedCall {
  readonly stream: ServerHttp2Stream;
  readonly headers: Readonly<Record<string, unknown>>;
  readonly message: Buffer;
}

export interface GrpcServer {
  readonly port: number;
  readonly sessions: readonly ServerHttp2Session[];
  /** Gets each call as it begins. */
  onStream?: (stream: ServerHttp2Stream) => void;
}

/** Answers every call with `answer` once its message is complete. */
export async function startServer(
  answer: (call: ReceivedCall) => void,
  settings: Settings = {},
): Promise<GrpcServer> {
  const sessions: ServerHttp2Session[] = [];
  const server = createServer({ settings });
  server.on('session', (session) => {
    sessions.push(session);
    onTestFinished(() => session.destroy());
  });
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    started.onStream?.(stream);
    const chunks: Buffer[] = [];
    stream.on('error', () => undefined);
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('end', () =>
      answer({ stream, headers, message: Buffer.concat(chunks).subarray(PREFIX_BYTES) }),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const started: GrpcServer = { port: (server.address() as AddressInfo).port, sessions };
  return started;
}

/** Sends a message, and after it the status of the call. */
export function respond(
  stream: ServerHttp2Stream,
  message: Buffer,
  trailers: Record<string, string> = {},
): void {
  stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
  stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': '0', ...trailers }));
  const prefix = Buffer.alloc(PREFIX_BYTES);
  prefix.writeUInt32BE(message.length, 1);
  stream.end(Buffer.concat([prefix, message]));
}
