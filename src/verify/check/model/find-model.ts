/** Looks up the model of a command, and reports commands that it does not support. */

import { type CommandWords, HistoryError } from '../history.js';
import { hashModels } from './collections/hashes.js';
import { listModels } from './collections/lists.js';
import { setModels } from './collections/sets.js';
import { sortedSetModels } from './collections/sorted-sets.js';
import { streamModels } from './collections/streams.js';
import { type CommandModel, exactly, reader } from './command-model.js';
import { counterModels } from './counters.js';
import { registerModels } from './registers.js';
import { scriptModels } from './scripts.js';
import { severalKeysModels } from './several-keys.js';

const models: ReadonlyMap<string, CommandModel> = new Map([
  ...registerModels,
  ...counterModels,
  ...severalKeysModels,
  ...listModels,
  ...hashModels,
  ...setModels,
  ...sortedSetModels,
  ...streamModels,
  ...scriptModels,
  // Subscribers are not part of a history, so any number of them is right. The channel stands in for a key.
  reader('PUBLISH channel message', exactly(3), (_values, _words, recorded) =>
    typeof recorded === 'number' || typeof recorded === 'bigint' ? recorded : 0,
  ),
]);

/** Throws `HistoryError` if the model does not support the command, or not with these arguments. */
export function findModel(words: CommandWords): CommandModel {
  const [name = ''] = words;
  const model = models.get(name);
  if (model === undefined) {
    throw new HistoryError(
      `Unsupported command ${JSON.stringify(name)}.`,
      `Leave it out of the history. Supported commands: ${[...models.keys()].sort().join(', ')}.`,
    );
  }
  if (!model.takes(words.length)) {
    throw new HistoryError(
      `Wrong number of arguments for ${name}: ${words.length - 1}.`,
      `Supported form: ${model.usage}.`,
    );
  }
  const objection = model.objection?.(words) ?? null;
  if (objection !== null) throw new HistoryError(`${name} ${objection}.`, `Supported form: ${model.usage}.`);
  return model;
}
