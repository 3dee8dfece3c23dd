/**
 * An application that pauses its node with CLIENT PAUSE and then sends requests, which must wait. Its ledger shows that none is lost or
 * reordered, and its client that the endpoint keeps the connection.
 */

import { pause } from '../../../../base/host/waiting.js';
import { ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { unanswered } from '../../../../cluster/api/client-error.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import { plainReply } from '../../../workload/plain-reply.js';
import { hasDriftingClocks } from '../../workload/lock-judge.js';
import type { Client, ClientWorld } from '../clients/client.js';
import { LONG_PAUSE_MS, RedisClient } from '../clients/redis-client.js';
import { anyRequest, expecting, type Request, reading } from '../clients/requests.js';
import type { Ledger, Way } from '../ledger.js';
import { FEW_DEAF_CLIENTS } from '../promises.js';
import { Actor, ANSWER_MS_MAX } from './actor.js';

const HOLDS = 'pauses hold';
const DURATIONS_MS = [100, 800, LONG_PAUSE_MS, LONG_PAUSE_MS];
/** The other clients get this long to be served between two pauses. */
const REST_MS = 1000;
const UNPAUSE_MS_MAX = 300;

export function startPauses(world: ClientWorld): readonly Client[] {
  const actor = new Actor(world, 'pauser');
  const client = new RedisClient(world, 'paused', actor.random.chance(0.7) ? 'endpoint' : 'first node');
  const ledger = world.ledgerOf(client.name);
  let rounds = 0;
  actor.repeat(3 * REST_MS, async () => {
    rounds += 1;
    await new Round(actor, client, ledger, `${ledger.key}:${rounds}`).run();
    await pause(actor.host, REST_MS);
  });
  return [actor, client];
}

class Round {
  private readonly mode: string;
  private readonly durationMs: number;
  private readonly startedMs: number;
  /** The connection whose CLIENT PAUSE was answered, and the earliest end of that pause. */
  private way: Way | null = null;
  private endMs = 0;
  /** When the first CLIENT UNPAUSE was sent. */
  private unpausedMs = Number.POSITIVE_INFINITY;

  /** `marker` is a key that only this round writes. */
  constructor(
    private readonly actor: Actor,
    private readonly client: RedisClient,
    private readonly ledger: Ledger,
    private readonly marker: string,
  ) {
    this.mode = actor.random.pick(['ALL', 'WRITE']);
    this.durationMs = actor.random.pick(DURATIONS_MS);
    this.startedMs = actor.nowMs;
  }

  async run(): Promise<void> {
    const { actor, client, ledger, mode } = this;
    const { random, world } = actor;
    await this.send([(way) => this.pausing(way)]);
    if (random.chance(0.3)) client.leave();
    if (random.chance(0.5)) {
      await this.send([mode === 'ALL' ? this.held(reading(ledger)) : reading(ledger)]);
      if (mode === 'WRITE') this.requireEarly('a read during a pause of writes');
    }
    const marking: Request = (way) => [expecting(way, ['SET', this.marker, way.name], 'OK')];
    const others = Array.from({ length: random.integer(1, 4) }, () =>
      anyRequest(ledger, random, ENGINES[world.plan.engine].hasTransactions),
    );
    const isPrompt = actor.nowMs < this.startedMs + UNPAUSE_MS_MAX;
    const answered = this.send([this.held(marking), ...others]);
    const unpauses = random.chance(0.3);
    await actor.sleep(unpauses ? UNPAUSE_MS_MAX : this.durationMs);
    this.lookForMarker();
    if (unpauses) await this.unpause();
    await answered;
    if (unpauses && isPrompt) this.requireEarly('its requests after CLIENT UNPAUSE');
  }

  private send(requests: readonly Request[]): Promise<void> {
    return new Promise((resolve) => this.client.send(requests, resolve));
  }

  private pausing(way: Way): ReturnType<Request> {
    const { actor, durationMs, mode } = this;
    const sentMs = actor.nowMs;
    const answered = (reply: Reply): void => {
      if (reply instanceof ErrorReply || hasDriftingClocks(actor.world.plan)) return;
      this.way = way;
      this.endMs = sentMs + durationMs - 1;
    };
    return [{ words: ['CLIENT', 'PAUSE', `${durationMs}`, mode], answered }];
  }

  /** Another connection has the same node, unless something has failed, or a link has stalled for longer than the endpoint waits for it. */
  private holds(way: string): boolean {
    const { actor } = this;
    const isSmooth = actor.world.connections.links.stallChance === 0 && actor.wasCalmSince(this.startedMs);
    const isSameNode = way === this.way?.name || isSmooth;
    return isSameNode && actor.nowMs < Math.min(this.endMs, this.unpausedMs);
  }

  private held(request: Request): Request {
    return (way) =>
      request(way).map((command) => ({
        ...command,
        answered: (reply) => {
          const isEarly = !(reply instanceof ErrorReply) && this.holds(way.name);
          this.actor.require(
            !isEarly,
            HOLDS,
            `got the reply to ${command.words[0]} during a pause of ${this.mode}`,
          );
          command.answered(reply);
        },
      }));
  }

  /** A node might run a write and only hold back its reply. So this asks an engine directly. */
  private lookForMarker(): void {
    const { actor, marker } = this;
    const node = actor.random.pick(actor.world.nodes);
    const found = actor.checking((reply: Reply) => {
      const way = plainReply(reply);
      actor.require(
        typeof way !== 'string' || !this.holds(way),
        HOLDS,
        `found ${marker} written during a pause`,
      );
    });
    node.plan(0, () => node.frontEnd?.run({ kind: 'single', words: ['GET', marker] }, found));
  }

  /** The endpoint does not say which node is paused, so all are told. */
  private async unpause(): Promise<void> {
    const { actor } = this;
    this.unpausedMs = actor.nowMs;
    await Promise.all(
      actor.access.members.map(async (member) => {
        const connection = await actor.connect(member);
        await connection?.call(['CLIENT', 'UNPAUSE'], ANSWER_MS_MAX).catch(unanswered);
        connection?.close();
      }),
    );
  }

  /** In a calm cluster, a reply takes less time than the longest pause. */
  private requireEarly(what: string): void {
    const { actor, durationMs, startedMs } = this;
    if (durationMs < LONG_PAUSE_MS || actor.world.connections.deafClients > FEW_DEAF_CLIENTS) return;
    const isLate = actor.wasCalmSince(startedMs) && actor.nowMs >= startedMs + durationMs;
    actor.require(!isLate, 'replies leave soon', `waited for the whole pause with ${what}`);
  }
}
