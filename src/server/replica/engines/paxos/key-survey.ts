/**
 * Commands that scan all keys of a database: SCAN, KEYS, DBSIZE, RANDOMKEY and the count of a hash slot. Each
 * page of keys is requested from a majority of the acceptors, and the newest acceptance of each key counts,
 * so every acknowledged write is included. The result is not linearizable: it may show an unfinished write
 * that later disappears, and pages are read one after the other.
 */

import { REPLY_BYTES_MAX } from '../../../../base/resp/limits.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { replyBytesMax } from '../../../../base/resp/reply-size.js';
import type { Consistency } from '../../../../contracts/report/engines.js';
import type { NodeId } from '../../../../protocols/consensus/types.js';
import { type Ballot, compareBallots, isSameBallot } from '../../../../protocols/paxos/ballot.js';
import type { ReadCommand } from '../../../store/command.js';
import { commandTable } from '../../../store/commands/command-table.js';
import { Execution } from '../../../store/commands/execution.js';
import { internalReads } from '../../../store/commands/internal-reads.js';
import { COUNT_KEYS_IN_SLOT_READ } from '../../../store/commands/long-handlers.js';
import { PAGE_KEYS_MAX, parseScan } from '../../../store/commands/scan.js';
import { DATABASE_OUT_OF_RANGE, REPLY_TOO_LONG } from '../../../store/errors.js';
import { KeyBytes } from '../../../store/keyspace/key-bytes.js';
import { HASH_LIMIT } from '../../../store/keyspace/key-hash.js';
import { Encoding } from '../../../store/keyspace/key-record.js';
import { DATABASE_COUNT, Keyspace } from '../../../store/keyspace/keyspace.js';
import { StoredKeys } from '../../../store/keyspace/stored-keys.js';
import { requestFailed } from '../../../store/request-bugs.js';
import type { Answer } from '../../contract/engine.js';
import { noMajorityAnswered } from '../../contract/error-replies.js';
import type { KeyPage, KeysListed, ListedKey } from '../../contract/replica-message.js';
import type { SurveyParts } from './paxos-parts.js';
import { PeerQuestions } from './peer-questions.js';
import type { RegisterIndex } from './register-index.js';

/** A page of this many keys takes a few milliseconds. */
const OWN_PAGE_KEYS_MAX = 2_000;
/** RANDOMKEY chooses among this many neighboring keys. */
const RANDOM_CANDIDATES = 16;

const COMMANDS: ReadonlySet<string> = new Set([
  'SCAN',
  'KEYS',
  'DBSIZE',
  'RANDOMKEY',
  COUNT_KEYS_IN_SLOT_READ,
]);

/** Keys as a majority knows them, in the form of a database that commands can run on. */
interface SurveyedPage {
  readonly keyspace: Keyspace;
  readonly nextHash: number;
  /** What each acceptor has listed. */
  readonly pages: readonly KeyPage[];
}

/** Where a page of keys begins. */
export interface KeyPlace {
  readonly database: number;
  readonly fromHash: number;
}

/** A page of keys. The next one begins at `nextHash`. */
export interface KeyList {
  readonly keys: readonly BinaryString[];
  /** The newest acceptance of each key that is the same on a whole majority. */
  readonly agreed: ReadonlyMap<BinaryString, Ballot>;
  readonly nextHash: number;
}

/** Calls `next` with a page that starts at a hash, or `answer` with an error if no majority answers. */
type PageReader = (
  database: number,
  fromHash: number,
  countMax: number,
  answer: (error: ErrorReply) => void,
  next: (page: SurveyedPage) => void,
) => void;

export class KeySurvey {
  private readonly questions: PeerQuestions<KeyPage>;

  /** `timeoutMs` is the time limit for each page. */
  constructor(
    private readonly index: RegisterIndex,
    private readonly parts: SurveyParts,
    private readonly timeoutMs: number,
  ) {
    this.questions = new PeerQuestions(parts.host);
  }

  /** Whether this class answers the command. */
  static answers(name: BinaryString): boolean {
    return COMMANDS.has(name);
  }

  /** A stale read uses only this node's acceptor, unless that may lack keys. */
  read(command: ReadCommand, consistency: Consistency, answer: Answer): void {
    const { core, host } = this.parts;
    const [name = ''] = command.arguments;
    const isStale = consistency === 'stale' && core.isEstablished;
    if (command.database >= DATABASE_COUNT) answer(DATABASE_OUT_OF_RANGE);
    else if (name === 'DBSIZE' && isStale) answer(this.index.countIn(command.database, host.wallMs()));
    else this.survey(command, isStale ? this.ownPage : this.majorityPage, answer);
  }

  /**
   * Lists the next keys that a majority of the acceptors knows, or calls `answer` with an error. Includes
   * deleted keys, because the deletion may not be complete: only a read of the key can decide that.
   */
  list(
    { database, fromHash }: KeyPlace,
    answer: (error: ErrorReply) => void,
    next: (page: KeyList) => void,
  ): void {
    this.majorityPage(database, fromHash, OWN_PAGE_KEYS_MAX, answer, ({ keyspace, nextHash, pages }) => {
      const { keys: table } = keyspace.database(database);
      const keys = Array.from(table.inOrder(0), (address) => table.memory.keyText(address));
      next({ keys, agreed: agreedBallots(pages), nextHash });
    });
  }

  /** Finds the acceptance of a key that a whole majority has, and that is therefore chosen. Calls `answer` only with an error. */
  agreement(
    { database, key }: { readonly database: number; readonly key: BinaryString },
    answer: (error: ErrorReply) => void,
    next: (agreed: Ballot | 'absent' | 'disputed') => void,
  ): void {
    this.majorityPage(database, KeyBytes.of(key).hash, 1, answer, ({ pages }) => {
      const isListed = pages.some(({ keys }) => keys.some((one) => one.key === key));
      next(isListed ? (agreedBallots(pages).get(key) ?? 'disputed') : 'absent');
    });
  }

  /** A peer's answer to a request for keys. */
  listed(from: NodeId, { isRecovering, keys, nextHash, request }: Omit<KeysListed, 'type'>): void {
    if (!isRecovering) this.questions.answered(from, request, { keys, nextHash });
  }

  get isIdle(): boolean {
    return this.questions.isIdle;
  }

  tick(): void {
    this.questions.tick();
  }

  private survey(command: ReadCommand, readPage: PageReader, answer: Answer): void {
    if (command.arguments[0] === 'SCAN') this.scan(command, readPage, answer);
    else if (command.arguments[0] === 'RANDOMKEY') this.chooseKey(command, readPage, answer);
    else this.runOnAllPages(command, readPage, 0, { reply: null, bytes: 0 }, answer);
  }

  private scan(command: ReadCommand, readPage: PageReader, answer: Answer): void {
    const options = parseScan(command.arguments);
    if (options instanceof ErrorReply) {
      answer(options);
      return;
    }
    const { count, cursor } = options;
    readPage(command.database, cursor, Math.min(count, PAGE_KEYS_MAX), answer, ({ keyspace, nextHash }) => {
      const reply = this.run(command, keyspace);
      const isPageDone = Array.isArray(reply) && reply[0] === '0';
      answer(isPageDone && nextHash < HASH_LIMIT ? [String(nextHash), reply[1] ?? []] : reply);
    });
  }

  /** Searches from a random position for the first page with a key, and wraps around once. */
  private chooseKey(command: ReadCommand, readPage: PageReader, answer: Answer): void {
    const start = Math.floor(this.parts.host.random() * HASH_LIMIT);
    const search = (from: number, hasWrapped: boolean): void => {
      readPage(command.database, from, RANDOM_CANDIDATES, answer, ({ keyspace, nextHash }) => {
        const reply = this.run(command, keyspace);
        if (reply !== null || (hasWrapped && nextHash > start)) answer(reply);
        else search(nextHash < HASH_LIMIT ? nextHash : 0, hasWrapped || nextHash >= HASH_LIMIT);
      });
    };
    search(start, false);
  }

  /** Runs the command page by page and combines the replies. */
  private runOnAllPages(
    command: ReadCommand,
    readPage: PageReader,
    from: number,
    before: PartialReply,
    answer: Answer,
  ): void {
    readPage(command.database, from, PAGE_KEYS_MAX, answer, ({ keyspace, nextHash }) => {
      const pageReply = this.run(command, keyspace);
      const bytes = before.bytes + replyBytesMax(pageReply);
      const reply = combine(before.reply, pageReply);
      if (pageReply instanceof ErrorReply) answer(pageReply);
      else if (bytes > REPLY_BYTES_MAX) answer(REPLY_TOO_LONG);
      else if (nextHash < HASH_LIMIT)
        this.runOnAllPages(command, readPage, nextHash, { reply, bytes }, answer);
      else answer(reply);
    });
  }

  private run({ arguments: commandArguments, database }: ReadCommand, keyspace: Keyspace): Reply {
    const [name = ''] = commandArguments;
    const run = commandTable.get(name)?.run ?? internalReads.get(name);
    if (run === undefined) return null;
    const execution = new Execution(new StoredKeys(keyspace));
    execution.nowMs = this.parts.host.wallMs();
    execution.random = this.parts.host.random;
    execution.select(database);
    try {
      return run(execution, commandArguments);
    } catch (error) {
      return requestFailed(this.parts.host.log, name, error);
    }
  }

  /** Reads a page of this node's acceptor. The next one is read in a later turn, because there may be many. */
  private readonly ownPage: PageReader = (database, fromHash, countMax, _answer, next) => {
    const listed = this.index.page({ database, fromHash, countMax: Math.min(countMax, OWN_PAGE_KEYS_MAX) });
    const page = merge([listed], database);
    if (page.nextHash === HASH_LIMIT) next(page);
    else this.parts.host.defer(() => next(page));
  };

  /** Requests a page from a majority, all of the same configuration. */
  private readonly majorityPage: PageReader = (database, fromHash, countMax, answer, next) => {
    const { core, turns } = this.parts;
    const { configurationVersion: version, id: self, isRecovering, nodes } = core;
    const asked = { database, fromHash, countMax };
    const isOutdated = (): boolean => core.configurationVersion !== version;
    this.questions.ask({
      nodes,
      timeoutMs: this.timeoutMs,
      send: (to, request) => {
        if (to === self) this.listed(self, { request, isRecovering, ...this.index.page(asked) });
        else
          turns.send(to, {
            type: 'survey',
            message: { type: 'listKeys', request, version: core.configurationVersion, ...asked },
          });
      },
      isEnough: (pages) => isOutdated() || core.isQuorum(pages.keys()),
      done: (pages, waitedMs) => {
        if (isOutdated()) this.majorityPage(database, fromHash, countMax, answer, next);
        else if (!core.isQuorum(pages.keys())) answer(noMajorityAnswered(waitedMs));
        else next(merge([...pages.values()], database));
      },
    });
  };
}

/** The newest acceptance of each key counts, up to the end of the shortest page. */
function merge(pages: readonly KeyPage[], database: number): SurveyedPage {
  const nextHash = Math.min(...pages.map((page) => page.nextHash));
  const newest = new Map<BinaryString, ListedKey>();
  for (const { keys } of pages) {
    for (const each of keys) {
      const known = newest.get(each.key);
      if (known === undefined || compareBallots(known.ballot, each.ballot) < 0) newest.set(each.key, each);
    }
  }
  const keyspace = new Keyspace();
  const { keys } = keyspace.database(database);
  for (const { expiresAtMs, key } of newest.values()) {
    const bytes = KeyBytes.of(key);
    if (bytes.hash >= nextHash) continue;
    const shownMs = Number.isFinite(expiresAtMs) ? expiresAtMs : null;
    keys.put(bytes, { value: '', encoding: Encoding.Automatic, expiresAtMs: shownMs, version: 0 });
  }
  return { keyspace, nextHash, pages };
}

function agreedBallots(pages: readonly KeyPage[]): ReadonlyMap<BinaryString, Ballot> {
  const [agreed = new Map<BinaryString, Ballot>(), ...others] = pages.map(
    ({ keys }) => new Map(keys.map(({ ballot, key }) => [key, ballot])),
  );
  for (const [key, ballot] of agreed) {
    const isSame = (other: ReadonlyMap<BinaryString, Ballot>): boolean =>
      isSameBallot(other.get(key) ?? null, ballot);
    if (!others.every(isSame)) agreed.delete(key);
  }
  return agreed;
}

/** The combined reply for the pages so far. */
interface PartialReply {
  readonly reply: Reply;
  readonly bytes: number;
}

/** Joins lists of keys and adds counts; null means that there is no reply yet. */
function combine(before: Reply, reply: Reply): Reply {
  if (Array.isArray(before) && Array.isArray(reply)) return [...before, ...reply];
  return typeof before === 'number' && typeof reply === 'number' ? before + reply : reply;
}
