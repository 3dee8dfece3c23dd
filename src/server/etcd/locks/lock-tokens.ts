/** Chooses the tokens of a gateway, and keeps the marks in etcd that all later tokens exceed. */
import {
  GREATER,
  MOD_REVISION,
  type OperationAnswer,
  type SentCompare,
  type SentOperation,
  VALUE,
} from '../../../contracts/etcd/messages.js';
import type { Host } from '../../replica/contract/host.js';
import { nextToken } from '../../store/locks/rules.js';
import { encodeToken, tokenIn } from './claim.js';
import type { LockCalls } from './lock-calls.js';
import type { LockNames } from './lock-names.js';

export class LockTokens {
  /** What `note` takes the answers of. */
  readonly reads: readonly SentOperation[];
  /** It outlasts a restore of etcd, which takes the marks back. */
  private highest = 0;

  constructor(
    private readonly names: LockNames,
    private readonly host: Pick<Host, 'wallMs'>,
  ) {
    this.reads = [{ range: { key: names.floor } }, { range: { key: names.highest } }];
  }

  /** Returns the condition that the floor has not risen since. */
  note(answers: readonly OperationAnswer[]): SentCompare {
    const [floor, highest] = answers.map(({ range }) => range?.keyValues[0]);
    this.highest = Math.max(this.highest, tokenIn(floor), tokenIn(highest));
    return { target: MOD_REVISION, key: this.names.floor, modRevision: floor?.modRevision ?? 0 };
  }

  /** A token above all that were noted, and the operation that must be part of its grant. */
  next(): { readonly token: number; readonly mark: SentOperation } {
    this.highest = nextToken(this.highest, this.host.wallMs());
    return { token: this.highest, mark: raise(this.names.highest, this.highest) };
  }

  /** LOCK FLOOR. */
  async raiseFloor(calls: LockCalls, token: number): Promise<number> {
    const writes = token === 0 ? [] : [raise(this.names.floor, token)];
    const { answers } = await calls.repeatable({ success: [...writes, ...this.reads] });
    const marks = answers.slice(writes.length).map(({ range }) => tokenIn(range?.keyValues[0]));
    return Math.max(...marks);
  }
}

/** It never fails and never lowers the mark, so the grants of different locks do not conflict. */
function raise(key: string, token: number): SentOperation {
  const value = encodeToken(token);
  const compare = [{ target: VALUE, result: GREATER, key, value }];
  return { transaction: { compare, failure: [{ put: { key, value } }] } };
}
