/** What happens in a run: as it is recorded, and as the reader understands it. */
import type { Body, FieldNames, Reading } from './reading.js';

type Change =
  /** Fresh nodes begin, mostly for a try of a test. They know nothing of the events before. */
  | {
      readonly type: 'began';
      readonly nodes: readonly string[];
      readonly fields: FieldNames;
      readonly test?: string;
    }
  | { readonly type: 'started' | 'ended' | 'paused' | 'resumed'; readonly node: string }
  /** No message passes between two groups. Without groups, the network is whole again. */
  | { readonly type: 'partitioned'; readonly groups: readonly (readonly string[])[] }
  /** The nemesis begins a fault, or ends it with null. */
  | { readonly type: 'fault'; readonly name: string | null };

export type Happening =
  | Change
  /** `from` is whoever wrote the line. A node that forwards a request may name the client as its `src`. */
  | {
      readonly type: 'sent';
      readonly id: number;
      readonly from: string;
      readonly to: string;
      readonly body: Body;
    }
  /** `isCopy`: the network keeps the message, and will deliver or drop it again. */
  | { readonly type: 'delivered' | 'dropped'; readonly id: number; readonly isCopy?: true };

/** A line of `events.ndjson`. Its time counts from the start of the run. */
export type RecordedEvent = Happening & { readonly atMs: number };

export interface Message {
  readonly id: number;
  readonly from: string;
  readonly to: string;
  /** As the program spells it. */
  readonly type: string;
  /** Its body as JSON, shortened if it is long. */
  readonly quote: string;
  readonly sentMs: number;
  readonly reading: Reading;
  /** For a reply, the deliveries of all requests that it may answer, oldest first. Empty if none is known. */
  readonly answers: readonly MessageEvent[];
  /** The `order` of its first delivery; null until then. */
  firstDelivery: number | null;
}

interface Placed {
  readonly atMs: number;
  /** Events are numbered, since several can have the same time. */
  readonly order: number;
}

export interface MessageEvent extends Placed {
  readonly type: 'sent' | 'delivered' | 'dropped';
  readonly message: Message;
}

export type LabEvent = MessageEvent | (Change & Placed);

/** What the receiver had done before this `order`, it had done before it could handle any of the requests. */
export function earliestDeliveryOf(requests: readonly MessageEvent[]): number {
  return Math.min(...requests.map(({ message, order }) => message.firstDelivery ?? order));
}

export function majorityOf(nodes: readonly string[]): number {
  return Math.floor(nodes.length / 2) + 1;
}
