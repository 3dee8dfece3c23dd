/** The library `cjson`, without `cjson.new`. */
import type { Library } from '../machine/stack.js';
import { Encoded } from './encoded.js';
import { JsonDecoder } from './json-decode.js';
import { JsonEncoder } from './json-encode.js';
import { type JsonSettingsHolder, jsonSettingFunctions } from './json-settings.js';

export function cjsonLibrary(holder: JsonSettingsHolder): Library {
  const output = new Encoded();
  return {
    encode(lua) {
      if (lua.top !== 1) lua.failArgument(1, 'expected 1 argument');
      output.clear();
      new JsonEncoder(lua, holder.json, output).addValue(0);
      return output.finish(lua);
    },
    decode(lua) {
      if (lua.top !== 1) lua.failArgument(1, 'expected 1 argument');
      new JsonDecoder(lua, holder.json, output, lua.checkText(1), lua.bytesAt(1)).pushDocument();
      return 1;
    },
    ...jsonSettingFunctions(holder),
    null: null,
    _NAME: 'cjson',
    _VERSION: '2.1.0',
  };
}
