/**
 * Checks expiry at the end of a run with wrong clocks. The clocks are set right, then an hour forward, as after sleep,
 * then back. Each time, a new time to live must last its time, an absolute time must mean the wall clock, and no
 * expired key may return.
 */
import { ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { ViolationError } from '../../violation.js';
import type { ClientObserver, Clients } from '../../workload/clients.js';
import type { SimulatedNode } from '../../world/simulated-node.js';

const TTL_MS = 600_000;
const STEP_MS = 3_600_000;
/** Clocks that have drifted round differently. */
const ROUNDING_MS = 1;
const CLIENT = 'time';

/** Yields commands and gets their replies. Returns what is wrong, or null. */
type Script = Generator<readonly string[], string | null, Reply>;

export class TimeCheck {
  /** Also true if a command failed, since later replies prove nothing then. */
  isOver = false;
  private readonly script = this.checkSteps();
  private sent = 0;

  constructor(
    /** All of them: one may still become a member. */
    private readonly nodes: readonly SimulatedNode[],
    private readonly members: readonly SimulatedNode[],
    private readonly clients: Clients,
    private readonly observer: ClientObserver,
    private readonly violated: (error: ViolationError) => void,
    /** Keeps the keys in one shard, since each shard has its own time. */
    private readonly prefix = '',
  ) {
    for (const { clock } of nodes) clock.correct();
    this.continueWith(null);
  }

  private *checkSteps(): Script {
    const healed = yield* this.checkNewKey('t1', 'with the clocks right again');
    if (healed !== null) return healed;
    for (const [key, byMs, way] of [
      ['t2', STEP_MS, 'forward'],
      ['t3', -STEP_MS, 'back'],
    ] as const) {
      for (const { clock } of this.nodes) clock.jump(byMs);
      const when = `after all clocks were set ${way} by an hour`;
      const wrong = yield* this.checkNewKey(key, when);
      if (wrong !== null) return wrong;
      if ((yield ['GET', `${this.prefix}t1`]) !== null) return `${when}, the expired key t1 exists`;
    }
    return null;
  }

  private *checkNewKey(name: string, when: string): Script {
    const key = this.prefix + name;
    const earliestMs = this.node.clock.wallMs() + TTL_MS - ROUNDING_MS;
    yield ['SET', key, 'v', 'PX', String(TTL_MS)];
    const latestMs = this.node.clock.wallMs() + TTL_MS + ROUNDING_MS;
    const atMs = Number(yield ['PEXPIRETIME', key]);
    if (atMs >= earliestMs && atMs <= latestMs) return null;
    return `${when}, ${key} expires at ${atMs}, not between ${earliestMs} and ${latestMs}`;
  }

  /** The members take turns. */
  private get node(): SimulatedNode {
    return this.members[this.sent % this.members.length] as SimulatedNode;
  }

  private continueWith(reply: Reply): void {
    const next = reply instanceof ErrorReply ? this.script.return(null) : this.script.next(reply);
    if (next.done === true) {
      this.isOver = true;
      if (next.value !== null) this.violated(new ViolationError('time is right again', next.value));
      return;
    }
    const command = { kind: 'single', words: next.value } as const;
    this.sent += 1;
    this.observer.invoked(CLIENT, this.node.id, command);
    this.clients.send(this.node, command, (answer) => {
      this.observer.completed(CLIENT, command, answer);
      this.continueWith(answer);
    });
  }
}
