/** The two requests of etcd's key-value service, in the framing of gRPC. */
import { METHODS } from '../../../../contracts/etcd/messages.js';

export function encodePut(key: string, value: string): Buffer {
  return framed(METHODS.put.request.encode({ key, value }));
}

/** A linearizable read of one key. */
export function encodeRange(key: string): Buffer {
  return framed(METHODS.range.request.encode({ key }));
}

/** A byte that says "not compressed", the length in four bytes, and the message. */
export function framed(message: Buffer): Buffer {
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}
