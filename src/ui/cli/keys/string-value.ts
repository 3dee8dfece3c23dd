/** How `get` prints a string. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { toBytes, toJsonField } from '../../../base/text/binary-text.js';
import type { FormatValue } from '../../../base/text/printable.js';
import type { CommandContext } from '../command-context.js';

export function writeString(context: CommandContext, value: BinaryString, formatValue: FormatValue): void {
  if (context.showsValues) context.write(`${formatValue(value)}\n`);
  else context.write(toBytes(context.endsValues ? `${value}\n` : value));
}

export function stringToJson(key: BinaryString, value: BinaryString): Record<string, unknown> {
  return { ...toJsonField('key', key), ...toJsonField('value', value) };
}
