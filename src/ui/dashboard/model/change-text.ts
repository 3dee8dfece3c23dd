/** A revision as text for a row that has its key elsewhere. */
import { describedCommand } from '../../../base/resp/catalog/catalog.js';
import { keysOf } from '../../../base/resp/catalog/command-keys.js';
import { textWidth } from '../../../base/text/text-width.js';
import type { Revision } from '../../../contracts/past/past.js';
import { wordText } from '../../terminal/call-text.js';
import { causeText } from '../../terminal/revision-text.js';

const FIELD_BYTES_MAX = 40;

/**
 * The command without its only key, so that the field or member comes first. If the fields of a hash do not fit with their values,
 * they stand alone.
 */
export function changeText(revision: Revision, columns: number): string {
  const { command, key } = revision;
  const [name = '', first, ...others] = command?.words ?? [];
  const described = describedCommand(name);
  if (
    command === null ||
    described === undefined ||
    first !== key ||
    keysOf(described, command.words).length !== 1
  )
    return causeText(revision);
  const shorter = { ...command, words: [name, ...others] };
  const isTooLong = textWidth(causeText({ command: shorter, within: null })) > columns;
  if (!isTooLong || others.length <= 2 || !/^HM?SET$/.test(described.name))
    return causeText({ ...revision, command: shorter });
  const fields = others.filter((_, at) => at % 2 === 0).map((field) => wordText(field, FIELD_BYTES_MAX));
  return `${described.name} of ${[...fields, ...(command.isTruncated ? ['...'] : [])].join(', ')}`;
}
