/** Empties databases: all at once if etcd allows it, or else one after the other. */

import { ErrorReply } from '../../../base/resp/reply.js';
import { METHODS } from '../../../contracts/etcd/messages.js';
import type { ClientCommand } from '../../store/command.js';
import type { LocalScripts } from '../../store/commands/scripts/local-scripts.js';
import { isAboutDatabases } from '../../store/fetched-keys.js';
import { Keyspace } from '../../store/keyspace/keyspace.js';
import { StoredKeys } from '../../store/keyspace/stored-keys.js';
import { type CallFailure, isTooLong } from '../client/call-failure.js';
import type { EtcdClient } from '../client/etcd-client.js';
import { notSupported } from '../error-replies.js';
import type { KeyNames, NameRange } from '../keys/key-names.js';
import type { GuardedCalls } from '../receipts/guarded-calls.js';

/** etcd takes seconds to delete hundreds of thousands of keys, and does nothing else meanwhile. */
const OPTIONS = { timeoutMs: 60_000 };
const PARTLY_DONE: CallFailure = { type: 'unknown', text: 'only some databases were emptied' };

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
  client: EtcdClient,
  guarded: GuardedCalls,
  ranges: readonly NameRange[],
  done: () => void,
  failed: (failure: CallFailure) => void,
): void {
  const deleteFrom = (position: number): void => {
    const range = ranges[position];
    const stop = (failure: CallFailure): void => failed(position === 0 ? failure : PARTLY_DONE);
    if (range === undefined) done();
    else client.call(METHODS.deleteRange, range, OPTIONS, () => deleteFrom(position + 1), stop);
  };
  guarded.send({
    ...OPTIONS,
    transaction: { success: ranges.map((deleteRange) => ({ deleteRange })) },
    isIndivisible: true,
    done,
    failed: (failure) => {
      // Above its quota, etcd may refuse every transaction, but never a plain deletion.
      if (isTooLong(failure) || (failure.type === 'refused' && failure.isFull)) deleteFrom(0);
      else failed(failure);
    },
  });
}
