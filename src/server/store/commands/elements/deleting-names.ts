/** HDEL and SREM, which differ only in the type of their key. */
import type { CollectionEncoding } from '../../keyspace/key-record.js';
import type { Handler } from '../execution.js';
import { atOnce, SLICE_ARGUMENTS } from '../long-handlers.js';
import { deleteName } from './dictionary.js';

export function deletingNames(encoding: CollectionEncoding): Handler {
  return atOnce(function* (execution, commandArguments) {
    const key = commandArguments[1] ?? '';
    const dictionary = execution.edit(key, encoding);
    if (dictionary === null) return 0;
    const { size } = dictionary;
    for (let at = 2; at < commandArguments.length; at += 1) {
      deleteName(dictionary, commandArguments[at] ?? '');
      if (at % SLICE_ARGUMENTS === 0) yield;
    }
    if (dictionary.size < size) execution.save(key, encoding, dictionary);
    return size - dictionary.size;
  });
}
