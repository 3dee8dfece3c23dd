/** The behaviours of simulated applications. Each is a way of using a connection that has found a bug in some server. */

import { ErrorReply, NULL_ARRAY, type Reply } from '../../../../base/resp/reply.js';
import { ENGINES } from '../../../../contracts/report/engines.js';
import type { ApplicationPlan, Habit } from '../../plan.js';
import { ViolationError } from '../../violation.js';
import type { Ledger } from '../ledger.js';
import type { ClientWorld } from './client.js';
import { RedisClient } from './redis-client.js';
import { anyRequest, echoing, expecting, type Request, writing } from './requests.js';

const PAUSE_MS_MAX = 600;
const PIPELINE_MAX = 8;
const STREAM_GAP_MS_MAX = 120;
const STREAM_PENDING_MAX = 32;
/** Less than the time that a client is given to read. */
const BUSY_MS_MAX = 2500;
/** More than a node lets a client leave unread before it needs a spool. */
const BULK = { requests: 32, bytes: 50_000, readAfterMs: 100, pauseMsMax: 6000 };
const CLIENT_PAUSE_MS_MAX = 400;
const WAIT_MS = 3000;
/** A timer may fire this early. */
const EARLY_MS_MAX = 2;
const LOCK_TTL_MS = '3600000';

interface Application {
  readonly world: ClientWorld;
  readonly client: RedisClient;
  readonly ledger: Ledger;
  /** Between one and `most` requests of any kind. */
  draw(most: number): Request[];
}

/** One round of a behaviour. It calls `done` with the longest pause before the next. */
type Round = (application: Application, done: (pauseMsMax?: number) => void) => void;

const ROUNDS: Readonly<Record<Habit, Round>> = {
  pipelines: ({ client, draw }, done) => client.send(draw(PIPELINE_MAX), done),
  streams({ client, draw }, done) {
    if (client.pendingCount < STREAM_PENDING_MAX) client.send(draw(1));
    done(STREAM_GAP_MS_MAX);
  },
  computes({ client, ledger }, done) {
    client.send([writing(ledger)]);
    client.program.compute(client.random.between(0, BUSY_MS_MAX), () => {
      client.send([writing(ledger)]);
      client.send([writing(ledger)], () => done(0));
    });
  },
  'writes first'({ client, ledger }, done) {
    const halfCloses = client.random.chance(0.5);
    client.afterSending = (link) => {
      const read = (): void => void client.program.host.after(BULK.readAfterMs, () => link.resume());
      if (halfCloses) link.pause().end(read);
      else link.pause().once('drain', read);
    };
    const echo = echoing(client.random, BULK.bytes);
    const requests = Array.from({ length: BULK.requests }, (_, at) =>
      at % 8 === 0 ? [writing(ledger), echo] : echo,
    );
    client.send(requests.flat(), () => done(BULK.pauseMsMax));
  },
  'half-closes'({ client, draw }, done) {
    client.afterSending = (link) => link.end();
    client.send(draw(PIPELINE_MAX), done);
  },
  leaves({ client, draw, ledger, world }, done) {
    const { program, random } = client;
    // Only the end of its connection ends this command.
    const endless: Request = () => [{ words: ['BLPOP', `${ledger.key}:awaited`, '0'], answered: () => {} }];
    const blocks = ENGINES[world.plan.engine].hasLeader && random.chance(0.3);
    client.send([...draw(PIPELINE_MAX), ...(blocks ? [endless] : [])]);
    program.host.after(random.pick([1, 5, 200]), () => {
      client.leave(random.chance(0.5));
      done();
    });
  },
  waits: (application, done) => application.client.send(waitsOf(application), done),
  pauses({ client }, done) {
    const words = ['CLIENT', 'PAUSE', String(client.random.integer(1, CLIENT_PAUSE_MS_MAX)), 'WRITE'];
    client.send([(way) => [expecting(way, words, 'OK')]], () => done(4 * CLIENT_PAUSE_MS_MAX));
  },
};

export function startApplication(
  world: ClientWorld,
  name: string,
  { habit, usesEndpoint }: ApplicationPlan,
): RedisClient {
  const client = new RedisClient(world, name, usesEndpoint ? 'endpoint' : 'any node');
  const { program, random } = client;
  const ledger = world.ledgerOf(name);
  const { hasTransactions } = ENGINES[world.plan.engine];
  const draw = (most: number): Request[] =>
    Array.from({ length: random.integer(1, most) }, () => anyRequest(ledger, random, hasTransactions));
  const pause = (pauseMsMax = PAUSE_MS_MAX): void => {
    program.host.after(random.between(0, pauseMsMax), () => {
      if (!world.isEnding()) ROUNDS[habit]({ world, client, ledger, draw }, pause);
    });
  };
  pause();
  return client;
}

/** Waits for what never comes: a lock that another owner keeps, an element, or more replicas than there are. A write may follow. */
function waitsOf({ client, ledger, world }: Application): Request[] {
  const name = `${ledger.key}:awaited`;
  const waiting = (words: readonly string[], isTimeout: (reply: Reply) => boolean): Request => {
    return (way) => {
      const sentMs = world.queue.nowMs;
      const answered = (reply: Reply): void => {
        const waitedMs = Math.round(world.queue.nowMs - sentMs);
        if (!world.losesNoReply || !isTimeout(reply) || waitedMs >= WAIT_MS - EARLY_MS_MAX) return;
        const message = `${way.name} was told after ${waitedMs} ms that the ${WAIT_MS} ms of its ${words[0]} were over`;
        throw new ViolationError('waits last their time', message);
      };
      return [{ words, waitMs: WAIT_MS, answered }];
    };
  };
  const acquire = (owner: string): string[] => ['LOCK', 'ACQUIRE', name, owner, LOCK_TTL_MS];
  const isNothing = (reply: Reply): boolean => reply === null || reply === NULL_ARRAY;
  const waits: Request[][] = [
    [
      () => [{ words: acquire('holder'), answered: () => {} }],
      waiting([...acquire('waiter'), 'WAIT', `${WAIT_MS}`], isNothing),
    ],
  ];
  if (ENGINES[world.plan.engine].hasLeader)
    waits.push(
      [waiting(['BLPOP', name, `${WAIT_MS / 1000}`], isNothing)],
      [writing(ledger), waiting(['WAIT', '99', `${WAIT_MS}`], (reply) => !(reply instanceof ErrorReply))],
    );
  return [...client.random.pick(waits), ...(client.random.chance(0.5) ? [writing(ledger)] : [])];
}
