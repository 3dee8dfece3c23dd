/** Frames of HTTP/2 (RFC 9113, section 4), as far as gRPC calls need them. */

export const FRAME = {
  data: 0,
  headers: 1,
  resetStream: 3,
  settings: 4,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
} as const;

export const FLAG = { acknowledgement: 1, endStream: 1, endHeaders: 4 } as const;

export const SETTING = { headerTableSize: 1, initialWindowSize: 4 } as const;
const SETTING_BYTES = 6;

export const FRAME_HEADER_BYTES = 9;
/** What every receiver accepts in one frame. */
export const PAYLOAD_BYTES_MAX = 16_384;
export const WINDOW_BYTES_INITIAL = 65_535;
export const WINDOW_BYTES_MAX = 2 ** 31 - 1;

export const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n');

/** Returns the position after the header. */
export function writeFrameHeader(
  bytes: Buffer,
  at: number,
  payloadBytes: number,
  type: number,
  flags: number,
  stream: number,
): number {
  bytes.writeUIntBE(payloadBytes, at, 3);
  bytes[at + 3] = type;
  bytes[at + 4] = flags;
  return bytes.writeUInt32BE(stream, at + 5);
}

export function encodeFrame(type: number, flags: number, stream: number, payload: Uint8Array): Buffer {
  const bytes = Buffer.alloc(FRAME_HEADER_BYTES + payload.length);
  bytes.set(payload, writeFrameHeader(bytes, 0, payload.length, type, flags, stream));
  return bytes;
}

export function encodeSettings(settings: readonly (readonly [name: number, value: number])[]): Buffer {
  const payload = Buffer.alloc(settings.length * SETTING_BYTES);
  settings.forEach(([name, value], position) => {
    payload.writeUInt16BE(name, position * SETTING_BYTES);
    payload.writeUInt32BE(value, position * SETTING_BYTES + 2);
  });
  return encodeFrame(FRAME.settings, 0, 0, payload);
}

/** The value of a setting in the payload of a SETTINGS frame; null if it is not there. */
export function settingIn(payload: Buffer, start: number, length: number, wanted: number): number | null {
  for (let at = start; at < start + length; at += SETTING_BYTES) {
    if (payload.readUInt16BE(at) === wanted) return payload.readUInt32BE(at + 2);
  }
  return null;
}

export function encodeWindowUpdate(stream: number, bytes: number): Buffer {
  const payload = Buffer.alloc(4);
  payload.writeUInt32BE(bytes);
  return encodeFrame(FRAME.windowUpdate, 0, stream, payload);
}
