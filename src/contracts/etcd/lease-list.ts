/** The method that lists all leases, with an answer that is decoded slice by slice. A million at once would hold up a gateway for a second. */
import protobuf from 'protobufjs/light.js';
import { codecOf } from './codec.js';
import { type Header, METHODS, type Method } from './messages.js';
import { SCHEMA } from './schema.js';

export interface LeaseList {
  readonly header: Header | null;
  /** The ids, at most `length` at a time. */
  slices(length: number): Iterable<readonly bigint[]>;
}

const HEADED = codecOf('Headed');
const STATUS = codecOf('LeaseStatus');
const [LEASES_FIELD] = SCHEMA.LeaseLeasesResponse.leases;

export const LEASE_LIST: Method<object, LeaseList> = {
  ...METHODS.leaseLeases,
  answer: {
    decode: (bytes) => ({ header: HEADED.decode(bytes).header, slices: (length) => slicesOf(bytes, length) }),
  },
};

function* slicesOf(bytes: Buffer, length: number): Iterable<readonly bigint[]> {
  const reader = protobuf.Reader.create(bytes);
  while (reader.pos < reader.len) {
    const ids: bigint[] = [];
    while (ids.length < length && reader.pos < reader.len) {
      const tag = reader.uint32();
      if (tag >>> 3 === LEASES_FIELD) ids.push(STATUS.decode(reader.bytes() as Buffer).id);
      else reader.skipType(tag & 7);
    }
    yield ids;
  }
}
