/** The settings of `cjson`, and the functions by which a script reads and changes them. */
import { LuaType } from '../machine/c-api.js';
import type { Library, Native, Stack } from '../machine/stack.js';

/** The values of a switch. Only `encodesInvalidNumbers` can be `AsNull`. */
export enum Switch {
  Off,
  On,
  AsNull,
}

export const DEFAULT_JSON_SETTINGS = {
  convertsSparseArrays: Switch.Off as number,
  sparseRatio: 2,
  sparseSafeLength: 10,
  encodeDepthMax: 1000,
  decodeDepthMax: 1000,
  precision: 14,
  keepsBuffer: Switch.On as number,
  encodesInvalidNumbers: Switch.Off as number,
  decodesInvalidNumbers: Switch.On as number,
};

export type JsonSettings = Readonly<typeof DEFAULT_JSON_SETTINGS>;

/** Changing a setting replaces the whole object. */
export interface JsonSettingsHolder {
  json: JsonSettings;
}

/** An argument is a switch with these names, or an integer in this range. */
type Parameter = { readonly name: keyof JsonSettings } & (
  | { readonly words: readonly string[] }
  | { readonly min: number; readonly max: number }
);

const INT32_MAX = 2 ** 31 - 1;
const OFF_ON = ['off', 'on'];

function readArgument(lua: Stack, position: number, parameter: Parameter): number {
  if ('words' in parameter) {
    if (lua.typeAt(position) === LuaType.Boolean) return Number(lua.booleanAt(position));
    const word = lua.checkText(position);
    if (!parameter.words.includes(word)) lua.failArgument(position, `invalid option '${word}'`);
    return parameter.words.indexOf(word);
  }
  const { min, max } = parameter;
  const value = lua.checkInteger(position) | 0;
  return value >= min && value <= max
    ? value
    : lua.failArgument(1, `expected integer between ${min} and ${max}`);
}

export function jsonSettingFunctions(holder: JsonSettingsHolder): Library {
  const accessor =
    (...parameters: Parameter[]): Native =>
    (lua) => {
      if (lua.top > parameters.length) lua.failArgument(parameters.length + 1, 'found too many arguments');
      lua.top = parameters.length;
      for (const [index, parameter] of parameters.entries()) {
        if (!lua.isAbsent(index + 1)) {
          holder.json = { ...holder.json, [parameter.name]: readArgument(lua, index + 1, parameter) };
        }
        const value = holder.json[parameter.name];
        if (!('words' in parameter)) lua.pushNumber(value);
        else if (value === Switch.AsNull) lua.pushText('null');
        else lua.pushBoolean(value === Switch.On);
      }
      return parameters.length;
    };
  return {
    encode_sparse_array: accessor(
      { name: 'convertsSparseArrays', words: OFF_ON },
      { name: 'sparseRatio', min: 0, max: INT32_MAX },
      { name: 'sparseSafeLength', min: 0, max: INT32_MAX },
    ),
    encode_max_depth: accessor({ name: 'encodeDepthMax', min: 1, max: INT32_MAX }),
    decode_max_depth: accessor({ name: 'decodeDepthMax', min: 1, max: INT32_MAX }),
    encode_number_precision: accessor({ name: 'precision', min: 1, max: 14 }),
    encode_keep_buffer: accessor({ name: 'keepsBuffer', words: OFF_ON }),
    encode_invalid_numbers: accessor({ name: 'encodesInvalidNumbers', words: [...OFF_ON, 'null'] }),
    decode_invalid_numbers: accessor({ name: 'decodesInvalidNumbers', words: OFF_ON }),
  };
}
