/**
 * Clients that let fields of shared hashes expire. Each gives a batch of its own fields one time to live, and then reads and renews the
 * batch through any node. The fields of a batch must end together, and never return. Unless a clock is wrong, they must also end on time.
 */
import type { Random } from '../../../base/random/random.js';
import type { Reply } from '../../../base/resp/reply.js';
import type { CommandWords } from '../../check/history.js';
import { hasWrongClocks, type Plan } from '../plan.js';
import { ViolationError } from '../violation.js';
import type { ClientPorts } from './clients.js';
import { keyPrefixesOf } from './key-prefixes.js';

/** The last is more than a store sweeps before a client's entry. */
const BATCH_SIZES: readonly number[] = [1, 2, 5, 40];
const TTL_MS_MAX = 400;
const PAUSE_MS_MAX = 120;
const REQUESTS_PER_BATCH = 8;
const RENEWAL_CHANCE = 0.2;
/** The clocks of nodes count whole milliseconds. */
const ROUNDING_MS = 1;

interface Exchange {
  /** Null if none came in time. */
  readonly reply: Reply;
  readonly sentMs: number;
  readonly answeredMs: number;
}

/** Yields commands, and returns what is wrong, or null. */
type Script = Generator<CommandWords, string | null, Exchange>;

export class ExpiryClients {
  private batches = 0;
  private isStopped = false;

  constructor(
    private readonly plan: Plan,
    private readonly ports: ClientPorts,
  ) {
    for (let number = 1; number <= (plan.expiryClients ?? 0); number += 1) this.begin(`x${number}`);
  }

  stop(): void {
    this.isStopped = true;
  }

  private begin(client: string): void {
    const script = this.followBatch(this.ports.random.of(client));
    const take = (step: IteratorResult<CommandWords, string | null>): void => {
      if (!step.done) this.send(client, step.value, (exchange) => take(script.next(exchange)));
      else if (step.value === null) this.begin(client);
      else this.ports.violated(new ViolationError('fields expire on time', step.value));
    };
    take(script.next());
  }

  private *followBatch(random: Random): Script {
    this.batches += 1;
    const batch = `b${this.batches}`;
    const isLasting = random.chance(0.5);
    const key = `${random.pick(keyPrefixesOf(this.plan))}fields:${isLasting ? 'lasting' : 'ending'}`;
    const fields = Array.from({ length: random.pick(BATCH_SIZES) }, (_, at) => `${batch}.${at}`);
    const count = String(fields.length);
    if (isLasting) yield ['HSET', key, 'lasting', batch];
    let ttlMs = random.integer(1, TTL_MS_MAX);
    let set = yield [
      'HSETEX',
      key,
      'PX',
      String(ttlMs),
      'FIELDS',
      count,
      ...fields.flatMap((field) => [field, 'v']),
    ];
    let hasEnded = false;
    for (let left = set.reply === 1 ? REQUESTS_PER_BATCH : 0; left > 0; left -= 1) {
      const renewalMs = random.chance(RENEWAL_CHANCE) ? random.integer(1, TTL_MS_MAX) : null;
      const seen = yield renewalMs === null
        ? ['HMGET', key, ...fields]
        : ['HPEXPIRE', key, String(renewalMs), 'FIELDS', count, ...fields];
      // A renewal without a reply may take effect at any time, so later replies would prove nothing.
      if (!Array.isArray(seen.reply) && renewalMs !== null) return null;
      if (!Array.isArray(seen.reply)) continue;
      const existing = seen.reply.filter((item) => item === 'v' || item === 1).length;
      const subject = `the fields ${batch}.* of ${key}`;
      if (existing % fields.length !== 0) return `only ${existing} of ${subject} exist`;
      if (existing > 0 && hasEnded) return `${subject} exist again after they had expired`;
      hasEnded = existing === 0;
      const wrongMs = hasEnded ? set.sentMs + ttlMs - seen.answeredMs : seen.sentMs - set.answeredMs - ttlMs;
      if (wrongMs > ROUNDING_MS && !hasWrongClocks(this.plan))
        return `${subject} expire at least ${Math.floor(wrongMs)} ms too ${hasEnded ? 'early' : 'late'}`;
      if (renewalMs !== null && !hasEnded) [set, ttlMs] = [seen, renewalMs];
    }
    return null;
  }

  private send(client: string, words: CommandWords, done: (exchange: Exchange) => void): void {
    const { clients, nodes, observer, queue } = this.ports;
    const random = this.ports.random.of(client);
    queue.after(random.between(0, PAUSE_MS_MAX), () => {
      if (this.isStopped) return;
      const node = random.pick(nodes);
      if (node.frontEnd === null) return this.send(client, words, done);
      const command = { kind: 'single', words } as const;
      const sentMs = queue.nowMs;
      let isOver = false;
      const end = (reply: Reply): void => {
        if (isOver) return;
        isOver = true;
        observer.completed(client, command, reply);
        done({ reply, sentMs, answeredMs: queue.nowMs });
      };
      observer.invoked(client, node.id, command);
      clients.send(node, command, end, client);
      queue.after(this.plan.requestTimeoutMs, () => end(null));
    });
  }
}
