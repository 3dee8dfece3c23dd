/** Empties databases: all at once if etcd allows it, or else page by page. */

import { ErrorReply } from '../../../base/resp/reply.js';
import { LESS, METHODS, MOD_REVISION } from '../../../contracts/etcd/messages.js';
import type { ClientCommand } from '../../store/command.js';
import type { LocalScripts } from '../../store/commands/scripts/local-scripts.js';
import { isAboutDatabases } from '../../store/fetched-keys.js';
import { Keyspace } from '../../store/keyspace/keyspace.js';
import { StoredKeys } from '../../store/keyspace/stored-keys.js';
import { type CallFailure, FULL, isTooLong, refusal } from '../client/call-failure.js';
import { notSupported, writtenByOthers } from '../error-replies.js';
import type { KeyNames, NameRange } from '../keys/key-names.js';
import { type RangePages, resultOf } from '../reads/range-pages.js';
import { type GuardedCalls, NO_BARRIER } from '../receipts/guarded-calls.js';

/** etcd takes seconds to delete hundreds of thousands of keys, and does nothing else meanwhile. */
const TIMEOUT_MS = 60_000;
/** A page that other clients keep changing is given up after so many attempts. */
const ATTEMPTS_MAX = 100;
const PARTLY_DONE: CallFailure = { type: 'unknown', text: 'only some keys may have been deleted' };
const TOO_OLD = new ErrorReply(
  'MISCONF etcd is full, and before 3.4.20 and 3.5.7 it then refuses a safe flush; nothing was done. Delete keys with "etcdctl del --prefix", or raise its --quota-backend-bytes',
);

/** The keys that a command deletes whatever they are; null if it is about certain keys. */
export function deletedBy(
  command: ClientCommand,
  machine: LocalScripts,
  names: KeyNames,
): readonly NameRange[] | ErrorReply | null {
  if (command.kind === 'transaction') {
    if (!command.commands.some(isAboutDatabases)) return null;
    return notSupported(
      'etcd cannot combine commands on whole databases with others. Use them without MULTI',
    );
  }
  if (!isAboutDatabases(command)) return null;
  const [name = ''] = command.arguments;
  // Without keys, this only checks the arguments.
  const reply = machine.run(command, new StoredKeys(new Keyspace()), 0);
  if (reply instanceof ErrorReply) return reply;
  if (name === 'SWAPDB') return notSupported('etcd cannot exchange all keys of two databases at once');
  return name === 'FLUSHALL' ? names.databases : [names.rangeOf(command.database)];
}

export function deleteRanges(
  { guarded, pages }: { readonly guarded: GuardedCalls; readonly pages: Pick<RangePages, 'call' | 'read'> },
  ranges: readonly NameRange[],
  done: () => void,
  failed: (failure: CallFailure) => void,
): void {
  guarded.send({
    transaction: { success: ranges.map((deleteRange) => ({ deleteRange })) },
    timeoutMs: TIMEOUT_MS,
    isIndivisible: false,
    needsBarrier: true,
    done,
    failed: (failure) => {
      const isFull = failure.type === 'refused' && failure.isFull;
      if (failure !== NO_BARRIER && !isFull && !isTooLong(failure)) failed(failure);
      else void deleteByPages(pages, ranges).then((result) => (result === null ? done() : failed(result)));
    },
  });
}

/**
 * For a flush that cannot have a barrier, as on a full etcd, which takes only transactions without puts. Each deletion requires that none of its keys
 * is newer than a revision during the flush, so a late copy is harmless. etcd loads the keys that it compares, so they go page by page.
 */
async function deleteByPages(
  pages: Pick<RangePages, 'call' | 'read'>,
  ranges: readonly NameRange[],
): Promise<CallFailure | null> {
  let hasDeleted = false;
  const deletePage = async (range: NameRange): Promise<void> => {
    const page = await pages.read(range, { consistency: 'linearizable', keysOnly: true });
    const last = page.keyValues.at(-1);
    if (last === undefined) return;
    const deleteRange = page.more ? { ...range, rangeEnd: `${last.key}\0` } : range;
    for (let [attempts, revision] = [0, page.revision]; ; attempts += 1) {
      if (attempts === ATTEMPTS_MAX) throw writtenByOthers();
      const compare = [{ ...deleteRange, target: MOD_REVISION, result: LESS, modRevision: revision + 1 }];
      const answer = await pages.call(METHODS.transaction, { compare, success: [{ deleteRange }] });
      hasDeleted = true;
      if (answer.succeeded) break;
      revision = answer.header?.revision ?? revision;
    }
    if (page.more) await deletePage({ ...range, key: deleteRange.rangeEnd });
  };
  const reply = await resultOf(async () => {
    for (const range of ranges) await deletePage(range);
  }, 0);
  if (!(reply instanceof ErrorReply)) return null;
  // A call that has timed out may have been carried out.
  if (hasDeleted || reply.code === 'CLUSTERDOWN') return PARTLY_DONE;
  return refusal(reply === FULL ? TOO_OLD : reply);
}
