/** A store with a number of keys, and with a value of each type that has as many elements. It times requests. */
import { isScriptCommand } from '../../../src/base/resp/catalog/scripts.js';
import { ErrorReply } from '../../../src/base/resp/reply.js';
import { Machine } from '../../server/store/machine.js';
import { runScript } from '../../server/store/run-script.js';
import { requestsIn } from './cases.js';

const STRING_BYTES_PER_ELEMENT = 500;
const VALUES = ['string', 'line', 'counter', 'hash', 'list', 'set', 'zset', 'words', 'stream'];
const FILLING = [
  'MSET <key# v>; HSET hash <m# #>; RPUSH list <m#>; SADD set <m#>; ZADD zset <# m#>; ZADD words <0 m#>',
  'PFADD counter <m#>; PFDEBUG TODENSE counter',
  'XGROUP CREATE stream fresh 0; XGROUP CREATE stream busy 0; XREADGROUP GROUP busy c STREAMS stream >',
].join('; ');

export class SizedStore {
  private readonly machine = new Machine();

  constructor(private readonly size: number) {
    this.send(['SET', 'string', 'x'.repeat(STRING_BYTES_PER_ELEMENT * size)]);
    this.send(['SET', 'line', 'x'.repeat(size / 20)]);
    for (let id = 1; id <= size; id += 1) this.send(['XADD', 'stream', `${id}`, 'f', 'v']);
    for (const request of requestsIn(FILLING, size)) this.send(request);
    for (const key of VALUES) this.send(['COPY', key, `original:${key}`]);
  }

  /** The milliseconds that a case takes on the original values. Throws if it gets an error. */
  time(text: string, isInScript = false): number {
    const requests = requestsIn(text, this.size);
    const measured = requests.pop() ?? [];
    for (const key of VALUES) if (text.includes(key)) this.send(['COPY', `original:${key}`, key, 'REPLACE']);
    for (const database of [1, 0]) {
      this.machine.database = database;
      this.send(['DEL', 'new']);
    }
    for (const request of requests) this.send(request);
    const usage = process.cpuUsage();
    const startedMs = performance.now();
    this.send(isInScript ? ['EVAL', 'return redis.call(unpack(ARGV))', '0', ...measured] : measured);
    const elapsedMs = performance.now() - startedMs;
    const { system, user } = process.cpuUsage(usage);
    // Elapsed time includes other processes, and processor time includes other threads, or is zero if its clock is coarse.
    return Math.min(elapsedMs, (system + user) / 1000 || elapsedMs);
  }

  private send(request: string[]): void {
    const reply = isScriptCommand(request[0] ?? '')
      ? runScript(this.machine, request)
      : this.machine.call(...request);
    this.machine.log.length = 0;
    if (reply instanceof ErrorReply) throw new Error(`${request.slice(0, 9).join(' ')}: ${reply.message}`);
  }
}
