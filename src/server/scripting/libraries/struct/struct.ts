/** The library `struct`. Each function compiles its format to a layout, and then leaves the work to the fields. */
import { countStep } from '../../../../base/progress/work-meter.js';
import { outOfMemory } from '../../limits.js';
import type { Library, Stack } from '../../machine/stack.js';
import { Encoded } from '../encoded.js';
import type { Field } from './fields.js';
import { checkLayout, type Layout, refuseOption } from './layout.js';
import { FORMAT, paddingAt, RecordReader, RecordWriter } from './records.js';

/** The position of the argument that says where `unpack` begins. */
const START = 3;

export function structLibrary(): Library {
  const output = new Encoded();
  return { pack: (lua) => pack(lua, output), unpack, size };
}

function pack(lua: Stack, output: Encoded): number {
  const layout = checkLayout(lua);
  const record = new RecordWriter(lua, output);
  visitFields(lua, layout, (field) => {
    record.addZeros(paddingAt(output.length, field.alignment));
    field.write(record);
  });
  return output.finish(lua);
}

/** The last result is the position after the record. */
function unpack(lua: Stack): number {
  const layout = checkLayout(lua);
  const start = lua.checkInteger(START, 1);
  if (start === 0) lua.failArgument(START, 'offset must be 1 or greater');
  const record = new RecordReader(lua, start - 1);
  const resultCount = layout.resultCount + 1;
  if (!lua.reserve(resultCount)) lua.fail('stack overflow (too many results)');
  visitFields(lua, layout, (field) => {
    record.offset += paddingAt(record.offset, field.alignment);
    field.read(record);
  });
  lua.pushNumber(record.offset + 1);
  return resultCount;
}

function size(lua: Stack): number {
  const { recordBytes, variableOption } = checkLayout(lua);
  if (variableOption !== null) lua.failArgument(FORMAT, `option '${variableOption}' has no fixed size`);
  lua.pushNumber(recordBytes);
  return 1;
}

function visitFields(lua: Stack, layout: Layout, visit: (field: Field) => void): void {
  if (layout.strayOption !== null) refuseOption(lua, layout.strayOption);
  countStep(layout.fields.length);
  for (const field of layout.fields) visit(field);
  if (!layout.hasAllFields) throw outOfMemory();
}
