/**
 * Answers PUBSUB. A node counts its own subscribers, as in Redis Cluster. But each gateway to etcd passes for a single Redis, so it counts those
 * of all gateways, or fails. It asks the others by a message, and they answer by one. The channel is a sharded one, which no pattern matches.
 */

import { attempt } from '../../../base/errors/user-error.js';
import type { Scheduler } from '../../../base/host/scheduler.js';
import { compileGlob } from '../../../base/resp/glob.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type {
  Answer,
  Engine,
  ListeningGateways,
  MessageSource,
  OtherGateway,
} from '../../replica/contract/engine.js';
import { asReadReply } from '../../replica/contract/error-replies.js';
import type { SubscriberCounts } from '../../replica/contract/subscriber-counts.js';
import { singleCommand } from '../../store/command.js';
import { subcommandSyntaxError } from '../../store/commands/arity.js';
import type { Audience } from '../../store/publication.js';

/** Gateways of different releases share it. A question is `["ask", ID, [GATEWAY…], [WORD…]]`, and an answer `["tell", ID, GATEWAY, [[NAME, COUNT]…]]`. */
const CHANNEL = '__conclave__:subscribers';
/** A gateway may have missed the question, stopped, or lost its last subscriber. So those that are silent are looked up and asked again. */
const ROUND_MS = 250;
const ANSWER_MS_MAX = 5000;
const NO_LIST = new ErrorReply(
  'CLUSTERDOWN etcd has not listed the other gateways, so their subscribers are unknown',
);
const IN_SCRIPT = new ErrorReply(
  'NOTSUPPORTED a script cannot count the subscribers of other gateways. Send PUBSUB as a command of its own',
);

type Words = readonly BinaryString[];
type Counts = readonly (readonly [name: BinaryString, subscribers: number])[];

interface Question {
  /** By the id of the gateway. */
  readonly answers: Map<string, Counts>;
  answered: () => void;
}

export class SubscriberCensus {
  private readonly open = new Map<string, Question>();
  private asked = 0;

  constructor(
    private readonly engine: Pick<Engine, 'messages' | 'write'>,
    private readonly counts: SubscriberCounts,
    private readonly scheduler: Pick<Scheduler, 'after' | 'nowMs'>,
  ) {}

  run(words: Words, answer: Answer): void {
    const { messages } = this.engine;
    const own = describe(countsFor(this.counts, words), words);
    if (messages?.gateways === undefined || own instanceof ErrorReply) answer(own);
    else {
      this.asked += 1;
      const id = `${messages.gateways.ownId} ${this.asked}`;
      void this.ask(messages, messages.gateways, id, words).then((theirs) => {
        this.open.delete(id);
        answer(
          theirs instanceof ErrorReply
            ? theirs
            : describe([...countsFor(this.counts, words), ...theirs], words),
        );
      });
    }
  }

  /** A script cannot wait for other gateways. `counts` are those of its client's node. */
  runInScript(counts: SubscriberCounts, words: Words): Reply {
    const { areLocal = false, others = [] } = this.engine.messages?.gateways ?? {};
    const isAlone = Array.isArray(others) && others.every(({ listens }) => areLocal && !listens);
    return isAlone ? describe(countsFor(counts, words), words) : IN_SCRIPT;
  }

  /** Takes the questions and answers out of the messages, and passes on the rest. */
  before(audience: Audience): Audience {
    const { open } = this;
    return {
      get isEmpty() {
        return audience.isEmpty === true && open.size === 0;
      },
      deliver: (publication) => {
        if (publication.isSharded && publication.channel === CHANNEL) this.receive(publication.payload);
        else audience.deliver(publication);
      },
      missed: () => audience.missed(),
    };
  }

  private async ask(
    messages: MessageSource,
    gateways: ListeningGateways,
    id: string,
    words: Words,
  ): Promise<Counts | ErrorReply> {
    const { scheduler } = this;
    const startedMs = scheduler.nowMs();
    const question: Question = { answers: new Map(), answered: () => undefined };
    const isSilent = (other: OtherGateway): boolean => other.listens && !question.answers.has(other.id);
    for (;;) {
      await gateways.read();
      const { others } = gateways;
      if (others instanceof ErrorReply) return others;
      if (others?.length === 0) return [];
      const silent = others?.filter(isSilent) ?? [];
      if (scheduler.nowMs() - startedMs >= ANSWER_MS_MAX && (others === null || silent.length > 0))
        return silent[0] === undefined ? NO_LIST : isNotAnswering(silent[0]);
      if (silent.length > 0 && !this.open.has(id)) {
        this.open.set(id, question);
        const failure = await new Promise<ErrorReply | null>((done) => messages.catchUp(done));
        if (failure !== null) return failure;
      }
      if (others !== null) {
        // Even if nobody is asked, this shows that etcd is not full. Otherwise the entries could be out of date.
        const sent = await this.send(['ask', id, silent.map((other) => other.id), words]);
        if (sent instanceof ErrorReply) return asReadReply(sent, scheduler.nowMs() - startedMs) as ErrorReply;
      }
      const isComplete = (): boolean => others !== null && !silent.some(isSilent);
      if (!isComplete())
        await new Promise<void>((resume) => {
          scheduler.after(ROUND_MS, resume, false);
          question.answered = () => isComplete() && resume();
        });
      if (isComplete()) return [...question.answers.values()].flat();
    }
  }

  private send(message: readonly unknown[]): Promise<Reply> {
    const command = singleCommand(['SPUBLISH', CHANNEL, JSON.stringify(message)]);
    return new Promise((answer) => this.engine.write(command, answer));
  }

  /** Any client may have published the payload. */
  private receive(payload: string): void {
    const ownId = this.engine.messages?.gateways?.ownId;
    const message = attempt((): unknown => JSON.parse(payload));
    if (ownId === undefined || !Array.isArray(message)) return;
    const [kind, id, gateway, content]: unknown[] = message;
    if (typeof id !== 'string' || !Array.isArray(content)) return;
    if (kind === 'ask' && Array.isArray(gateway) && gateway.includes(ownId) && content.every(isText))
      void this.send(['tell', id, ownId, countsFor(this.counts, content)]);
    else if (kind === 'tell' && isText(gateway) && content.every(isCount)) {
      this.open.get(id)?.answers.set(gateway, content);
      this.open.get(id)?.answered();
    }
  }
}

/** The counts of the names that the words ask about. */
function countsFor(counts: SubscriberCounts, [, subcommand = '', ...rest]: Words): Counts {
  const name = upperCase(subcommand);
  if (name === 'NUMPAT') return [...counts.byName('pattern')];
  const channels = counts.byName(name.startsWith('SHARD') ? 'sharded' : 'channel');
  if (name.endsWith('NUMSUB'))
    return [...new Set(rest)].map((channel) => [channel, channels.get(channel) ?? 0]);
  const matches = rest[0] === undefined ? null : compileGlob(rest[0]);
  return [...channels].filter(([channel]) => matches === null || matches(channel));
}

function describe(counts: Counts, [, subcommand = '', ...rest]: Words): Reply {
  const sums = new Map<BinaryString, number>();
  for (const [name, subscribers] of counts) sums.set(name, (sums.get(name) ?? 0) + subscribers);
  const name = upperCase(subcommand);
  if (name === 'NUMPAT') return sums.size;
  if (name.endsWith('NUMSUB')) return rest.flatMap((channel) => [channel, sums.get(channel) ?? 0]);
  return rest.length > 1 ? subcommandSyntaxError('PUBSUB', subcommand) : [...sums.keys()];
}

function isText(value: unknown): value is string {
  return typeof value === 'string';
}

function isCount(value: unknown): value is Counts[number] {
  return Array.isArray(value) && isText(value[0]) && Number.isSafeInteger(value[1]);
}

function isNotAnswering({ address }: OtherGateway): ErrorReply {
  return new ErrorReply(
    `TRYAGAIN the gateway at ${address} has not reported its subscribers. One that was killed or paused still counts for about ten seconds`,
  );
}
