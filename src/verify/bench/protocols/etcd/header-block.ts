/**
 * Header fields as HPACK encodes them (RFC 7541), without the dynamic table and Huffman codes: such a block is
 * the same for every request. Of the answers, only the status of gRPC is read.
 */

type Field = readonly [name: string, value: string];

/** Strings up to this long have a length of one byte. */
const SHORT_MAX = 126;
/** The Huffman code of `grpc-status`. It is shorter, so servers use it. */
const STATUS_NAME = Buffer.from('889acac8b21234da8f', 'hex');
const STATUS_NAME_PLAIN = encodeString('grpc-status');

/** Each field as a literal that is never added to the table (section 6.2.2). */
export function encodeHeaderBlock(fields: readonly Field[]): Buffer {
  return Buffer.concat(
    fields.flatMap(([name, value]) => [Buffer.from([0]), encodeString(name), encodeString(value)]),
  );
}

/** The headers of a gRPC call. */
export function callHeaders(path: string, authority: string): Buffer {
  return encodeHeaderBlock([
    [':method', 'POST'],
    [':scheme', 'http'],
    [':path', path],
    [':authority', authority],
    ['content-type', 'application/grpc'],
    ['te', 'trailers'],
  ]);
}

/** The `grpc-status` in a header block, as text; null if it has none. */
export function statusIn(block: Buffer): string | null {
  for (const name of [STATUS_NAME, STATUS_NAME_PLAIN]) {
    const start = block.indexOf(name);
    if (start < 0) continue;
    // One or two digits are not shorter in Huffman code, so servers send them as they are.
    const at = start + name.length;
    return block.toString('latin1', at + 1, at + 1 + (block[at] ?? 0));
  }
  return null;
}

function encodeString(text: string): Buffer {
  if (text.length > SHORT_MAX) throw new RangeError(`a header of ${text.length} characters is too long`);
  return Buffer.concat([Buffer.from([text.length]), Buffer.from(text, 'latin1')]);
}
