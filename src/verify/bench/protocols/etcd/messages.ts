/** The two requests of etcd's key-value service, as protocol buffers in the framing of gRPC. */

/** `bytes key = 1` of both messages, and `bytes value = 2` of a PutRequest. */
const [KEY, VALUE] = [1, 2];
const LENGTH_DELIMITED = 2;

export const PUT_PATH = '/etcdserverpb.KV/Put';
export const RANGE_PATH = '/etcdserverpb.KV/Range';

export function encodePut(key: string, value: string): Buffer {
  return encodeMessage([
    [KEY, key],
    [VALUE, value],
  ]);
}

/** Reads one key. The read is linearizable unless `serializable` is set. */
export function encodeRange(key: string): Buffer {
  return encodeMessage([[KEY, key]]);
}

/** A byte that says "not compressed", the length in four bytes, and the fields. */
export function encodeMessage(fields: readonly (readonly [number: number, value: string])[]): Buffer {
  const message = Buffer.concat(
    fields.flatMap(([number, value]) => [
      encodeVarint((number << 3) | LENGTH_DELIMITED),
      encodeVarint(value.length),
      Buffer.from(value, 'latin1'),
    ]),
  );
  const prefix = Buffer.alloc(5);
  prefix.writeUInt32BE(message.length, 1);
  return Buffer.concat([prefix, message]);
}

function encodeVarint(number: number): Buffer {
  const bytes: number[] = [];
  let rest = number;
  for (; rest > 0x7f; rest >>>= 7) bytes.push((rest & 0x7f) | 0x80);
  return Buffer.from([...bytes, rest]);
}
