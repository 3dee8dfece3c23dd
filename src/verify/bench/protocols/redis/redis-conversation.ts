/** Sends SET and GET over the Redis protocol. Replies arrive in the order of the requests. */

import { encodeRequest } from '../../../../base/resp/encode-request.js';
import { TOOL_NAME } from '../../../../contracts/faults/tool-commands.js';
import type { Batch } from '../batch.js';
import type { Conversation, ConversationEvents, ConversationOptions } from '../conversation.js';
import { benchValue, RequestTemplate } from '../request-template.js';
import { ReplyScanner } from './reply-scanner.js';

export const putRequest = (valueBytes: number): RequestTemplate =>
  new RequestTemplate((key) => encodeRequest(['SET', key, benchValue(valueBytes)]));
export const getRequest = (): RequestTemplate => new RequestTemplate((key) => encodeRequest(['GET', key]));

export class RedisConversation implements Conversation {
  private readonly put: RequestTemplate;
  private readonly get = getRequest();
  /** Not touched until every request in it is answered, since the socket may still be sending it. */
  private readonly requests: Buffer;
  private readonly scanner = new ReplyScanner((error) => this.answered(error));
  /** The commands that still have to succeed before the first request. */
  private readonly greetings: (readonly string[])[];
  private isReady = false;
  private position = 0;

  constructor(
    options: ConversationOptions,
    private readonly events: ConversationEvents,
  ) {
    this.put = putRequest(options.valueBytes);
    this.requests = Buffer.allocUnsafeSlow(options.pipeline * this.put.bytes.length);
    this.greetings = [
      ...(options.password === null ? [] : [['AUTH', options.password]]),
      ...(options.isConclave ? [['CLIENT', 'SETNAME', TOOL_NAME]] : []),
      ...(options.hasShards ? [['SHARD', 'SELECT', 'ALL']] : []),
    ];
  }

  open(): void {
    const greeting = this.greetings.shift();
    if (greeting === undefined) this.becomeReady();
    else this.events.write(encodeRequest(greeting));
  }

  send(batch: Batch): void {
    this.position = 0;
    let length = 0;
    for (let position = 0; position < batch.count; position += 1) {
      const template = batch.isPut[position] === 1 ? this.put : this.get;
      template.setKey(batch.keys[position] ?? 0);
      this.requests.set(template.bytes, length);
      length += template.bytes.length;
    }
    this.events.write(this.requests.subarray(0, length));
  }

  receive(bytes: Buffer, length: number): void {
    this.scanner.push(bytes, length);
  }

  private becomeReady(): void {
    this.isReady = true;
    this.events.ready();
  }

  private answered(error: string | null): void {
    if (this.isReady) {
      this.position += 1;
      this.events.answered(this.position - 1, error === null ? null : kindOf(error));
    } else if (error === null) this.open();
    else this.events.broken(kindOf(error));
  }
}

/** The code of an error, such as CLUSTERDOWN, or the text of one that has no code of its own. */
function kindOf(error: string): string {
  const [code = ''] = error.split(' ');
  return code === 'ERR' ? error.slice('ERR '.length) : code;
}
