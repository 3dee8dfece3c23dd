/** The client for etcd, with the HTTP/2 server of Node.js at the other end. */
import { createServer, type Http2Server, type ServerHttp2Stream } from 'node:http2';
import { type AddressInfo, createServer as createPlainServer } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { etcdAnswerer } from '../../../../../src/verify/bench/answering/etcd-answerer.js';
import { generateLoad } from '../../../../../src/verify/bench/load/load-generator.js';
import type { LoadResult, LoadTask } from '../../../../../src/verify/bench/load/load-task.js';
import { encodeFrame, encodeSettings, FRAME } from '../../../../../src/verify/bench/protocols/etcd/frames.js';

interface ReceivedCall {
  readonly path: string;
  readonly message: Buffer;
}

/** A server that collects calls and answers each with a status. */
async function startServer(
  statusOf: (call: ReceivedCall) => number,
  settings: { readonly initialWindowSize?: number } = {},
): Promise<{ port: number; calls: ReceivedCall[] }> {
  const calls: ReceivedCall[] = [];
  const server: Http2Server = createServer({ settings });
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    const chunks: Buffer[] = [];
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('end', () => {
      const call = { path: String(headers[':path']), message: Buffer.concat(chunks) };
      calls.push(call);
      stream.respond({ 'content-type': 'application/grpc' }, { waitForTrailers: true });
      stream.on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': String(statusOf(call)) }));
      stream.end(Buffer.alloc(5));
    });
  });
  server.on('session', (session) => onTestFinished(() => session.destroy()));
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return { port: (server.address() as AddressInfo).port, calls };
}

function load(port: number, changes: Partial<LoadTask>): Promise<LoadResult> {
  const servers = [{ host: '127.0.0.1', port }];
  const target = { protocol: 'etcd', servers, isSpread: false, password: null } as const;
  const workload = { clients: 2, pipeline: 3, valueBytes: 10, keys: 50, putShare: 1 };
  const end = { durationMs: null, requests: 50, ratePerSecond: null };
  return generateLoad({ ...target, ...workload, ...end, keyOrder: 'each once', ...changes }, () => undefined);
}

test('every key is put once, with several calls at the same time', async () => {
  const { calls, port } = await startServer(() => 0);
  expect(await load(port, {})).toMatchObject({ requests: 50, puts: 50, errors: {} });
  expect(new Set(calls.map(({ path }) => path))).toEqual(new Set(['/etcdserverpb.KV/Put']));
  const keys = calls.map(({ message }) => message.subarray(7, 23).toString()).sort();
  expect(keys).toEqual(Array.from({ length: 50 }, (_, key) => `bench:${String(key).padStart(10, '0')}`));
});

test('gets are linearizable reads of one key', async () => {
  const { calls, port } = await startServer(() => 0);
  expect(await load(port, { putShare: 0 })).toMatchObject({ requests: 50, puts: 0, errors: {} });
  for (const { message, path } of calls) {
    expect(path).toBe('/etcdserverpb.KV/Range');
    // A key and nothing else: in particular, `serializable` is not set.
    expect(message).toHaveLength(5 + 2 + 16);
  }
});

test('a message that is larger than the windows arrives whole', async () => {
  const { calls, port } = await startServer(() => 0, { initialWindowSize: 1000 });
  const valueBytes = 100_000;
  const result = await load(port, { valueBytes, requests: 6 });
  expect(result).toMatchObject({ requests: 6, errors: {} });
  for (const { message } of calls) {
    expect(message.readUInt32BE(1)).toBe(message.length - 5);
    expect(message.subarray(-valueBytes).equals(Buffer.alloc(valueBytes, 'x'))).toBe(true);
  }
});

test('a call that fails is counted by its status', async () => {
  const { port } = await startServer(({ message }) => (message.includes('0000000007') ? 14 : 0));
  expect(await load(port, {})).toMatchObject({ requests: 49, errors: { 'gRPC status 14': 1 } });
});

/** Returns the port of a server that handles what arrives on a connection with the function that `open` returns. */
async function listen(open: (write: (bytes: Buffer) => void) => (bytes: Buffer) => void): Promise<number> {
  const server = createPlainServer((socket) => {
    socket.on('error', () => undefined);
    socket.on(
      'data',
      open((bytes) => void socket.write(bytes)),
    );
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

test('the server that only answers is understood, also with values larger than a frame', async () => {
  const valueBytes = 100_000;
  const port = await listen((write) => etcdAnswerer(valueBytes, write));
  expect(await load(port, { valueBytes, putShare: 0 })).toMatchObject({ requests: 50, errors: {} });
});

test('calls that a server refuses when it closes the connection are counted once', async () => {
  let connections = 0;
  const port = await listen((write) => {
    connections += 1;
    if (connections > 1) return etcdAnswerer(1, write);
    write(encodeSettings([]));
    const noCallWasSeen = encodeFrame(FRAME.goAway, 0, 0, Buffer.alloc(8));
    return (bytes) => {
      if (bytes.includes('/etcdserverpb.KV/')) write(noCallWasSeen);
    };
  });
  const { errors } = await load(port, { clients: 1 });
  expect(errors).toEqual({ 'the server closed the connection': 3 });
});
