/** The library `cjson`. */

import { REGISTRY_INDEX } from '../machine/c-api.js';
import type { Library, Native } from '../machine/stack.js';
import type { RunState } from '../run-state.js';
import { Encoded } from './encoded.js';
import { pushJson } from './json-reader.js';
import { DEFAULT_JSON_SETTINGS, type JsonSettingsHolder, jsonSettingFunctions } from './json-settings.js';
import { JsonWriter } from './json-writer.js';
import { walkValue } from './value-walk.js';

const COPIES_MAX = 64;

/** `prepare` does to each copy from `cjson.new` what the caller does to the library itself. */
export function cjsonLibrary(run: RunState, prepare: (copy: Library) => Library): Library {
  const output = new Encoded();
  // A sandbox never frees a native function, so later runs reuse those of a copy, in a table of their own.
  const copies: { readonly holder: JsonSettingsHolder; readonly reference: number }[] = [];
  const newCopy: Native = (lua) => {
    if (run.jsonCopyCount === COPIES_MAX) lua.fail(`a script may call cjson.new at most ${COPIES_MAX} times`);
    let copy = copies[run.jsonCopyCount];
    if (copy === undefined) {
      const holder = { json: DEFAULT_JSON_SETTINGS };
      lua.pushLibrary(prepare({ ...functionsOf(holder, output), new: newCopy }));
      copy = { holder, reference: lua.api.luaL_ref(lua.state, REGISTRY_INDEX) };
      copies.push(copy);
    }
    run.jsonCopyCount += 1;
    copy.holder.json = DEFAULT_JSON_SETTINGS;
    lua.pushTable();
    for (const name of Object.keys(library)) {
      lua.pushItem(REGISTRY_INDEX, copy.reference);
      lua.pushField(name);
      lua.replace(-2);
      lua.setField(name);
    }
    return 1;
  };
  const library: Library = { ...functionsOf(run, output), new: newCopy };
  return library;
}

function functionsOf(holder: JsonSettingsHolder, output: Encoded): Library {
  return {
    encode(lua) {
      if (lua.top !== 1) lua.failArgument(1, 'expected 1 argument');
      output.clear();
      walkValue(lua, new JsonWriter(lua, holder.json, output));
      return output.finish(lua);
    },
    decode(lua) {
      if (lua.top !== 1) lua.failArgument(1, 'expected 1 argument');
      pushJson(lua, holder.json, output);
      return 1;
    },
    ...jsonSettingFunctions(holder),
    null: null,
    _NAME: 'cjson',
    _VERSION: '2.1.0',
  };
}
