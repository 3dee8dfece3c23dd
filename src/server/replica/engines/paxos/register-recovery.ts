import type { NodeId } from '../../../../protocols/consensus/types.js';
import { type Ballot, isBefore } from '../../../../protocols/paxos/ballot.js';
import { HASH_LIMIT } from '../../../store/keyspace/key-hash.js';
import { INTERNAL_DATABASE } from '../../../store/keyspace/keyspace.js';
import { forgetLoss } from '../../../wal/loss.js';
import type { InspectedRegister } from '../../contract/engine.js';
import type { KeyPage, KeysListed, SurveyMessage } from '../../contract/replica-message.js';
import type { PaxosParts } from './paxos-parts.js';
import { PeerQuestions } from './peer-questions.js';
import { registerOf } from './register-table.js';

const PAGE_KEYS = 1_000;
/** Kept small because values may be long. */
const REGISTERS_AT_ONCE = 16;

export class RegisterRecovery {
  private readonly core: PaxosParts['core'];
  private readonly pages: PeerQuestions<KeyPage>;
  private readonly registers: PeerQuestions<InspectedRegister | null>;
  /** The attempt to recover for which this node is copying; null if it is not. */
  private copying: number | null = null;
  private isForgetting = false;

  constructor(
    private readonly parts: PaxosParts,
    private readonly dataFolder: string,
  ) {
    this.core = parts.core;
    this.pages = new PeerQuestions(parts.host);
    this.registers = new PeerQuestions(parts.host);
  }

  tick(): void {
    const { core } = this;
    if (core.recoveryStep === 'whole') return;
    this.pages.tick();
    this.registers.tick();
    if (core.recoveryStep === 'copying' && this.copying !== core.recoveryNumber) this.copy();
    else if (core.recoveryStep === 'copied' && !this.isForgetting) this.forget();
  }

  /** A peer's answer to a request for keys. */
  listed(from: NodeId, { keys, nextHash, request }: Omit<KeysListed, 'type'>): void {
    this.pages.answered(from, request, { keys, nextHash });
  }

  /** A peer's answer to a request for its register. */
  inspected(from: NodeId, question: number, register: InspectedRegister | null): void {
    this.registers.answered(from, question, register);
  }

  private copy(): void {
    this.copying = this.core.recoveryNumber;
    const { id, nodes } = this.core;
    // A node without a vote needs no data.
    this.copyFrom(nodes.includes(id) ? nodes.filter((node) => node !== id) : [], 0, 0);
  }

  /** Copies from the first of `peers`, starting at a database and a hash, then from the next. */
  private copyFrom(peers: readonly NodeId[], database: number, fromHash: number): void {
    const [peer, ...later] = peers;
    if (peer === undefined) {
      this.core.endCopying();
      this.parts.turns.wake();
    } else if (database > INTERNAL_DATABASE) this.copyFrom(later, 0, 0);
    else {
      const asked = { type: 'listKeys', database, fromHash, countMax: PAGE_KEYS } as const;
      const message = (request: number): SurveyMessage => ({
        ...asked,
        request,
        version: this.core.configurationVersion,
      });
      this.ask(this.pages, peer, message, (page) => {
        const missing = page.keys
          .filter(({ ballot, key }) => this.isNewer(ballot, registerOf(database, key)))
          .map(({ key }) => registerOf(database, key));
        this.fetch(peer, missing, () => {
          if (page.nextHash < HASH_LIMIT) this.copyFrom(peers, database, page.nextHash);
          else this.copyFrom(peers, database + 1, 0);
        });
      });
    }
  }

  private isNewer(ballot: Ballot, key: string): boolean {
    const accepted = this.parts.registers.ballots(key)?.accepted ?? null;
    return accepted === null || isBefore(accepted, ballot);
  }

  /** Copies a peer's registers in groups; calls `next` once the core has all of them. */
  private fetch(peer: NodeId, keys: readonly string[], next: () => void): void {
    const waiting = [...keys];
    let open = 0;
    const proceed = (): void => {
      if (waiting.length === 0 && open === 0) {
        next();
        return;
      }
      for (const key of waiting.splice(0, REGISTERS_AT_ONCE - open)) {
        open += 1;
        this.inspect(peer, key, () => {
          open -= 1;
          proceed();
        });
      }
    };
    proceed();
  }

  private inspect(peer: NodeId, key: string, next: () => void): void {
    const message = (request: number): SurveyMessage => ({ type: 'inspectRegister', request, key });
    this.ask(this.registers, peer, message, (register) => {
      if (register !== null && register.accepted !== null) this.core.copy(key, register.accepted);
      this.parts.turns.wake();
      next();
    });
  }

  /** A crash before this completes only means that the recovery runs again. */
  private forget(): void {
    this.isForgetting = true;
    const { host } = this.parts;
    forgetLoss(host.fileSystem, this.dataFolder)
      .then(() => {
        this.core.endRecovery();
        host.record({ type: 'recoveryEnded', term: null });
      })
      .catch((error: unknown) => host.failed(error));
  }

  /** Asks until the peer answers. `next` is not called if the recovery has begun again by then. */
  private ask<Result>(
    questions: PeerQuestions<Result>,
    peer: NodeId,
    message: (request: number) => SurveyMessage,
    next: (result: Result) => void,
  ): void {
    const attempt = this.core.recoveryNumber;
    questions.ask({
      nodes: [peer],
      timeoutMs: Number.POSITIVE_INFINITY,
      send: (to, request) => this.parts.turns.send(to, { type: 'survey', message: message(request) }),
      isEnough: (answers) => answers.size > 0,
      done: (answers) => {
        if (this.core.recoveryNumber === attempt) for (const result of answers.values()) next(result);
      },
    });
  }
}
