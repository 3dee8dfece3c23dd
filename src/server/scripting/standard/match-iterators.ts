/**
 * The iterators that `gmatch` returns. The interpreter's own is never used, because a script could call it again and again without a report.
 *
 * An iterator is a _bookmark_ in a search: a userdata with the address at which the search continues. Lua collects it with the iterator,
 * so nothing here has to outlive a script. Only the search that was used last is kept, because a loop calls one iterator many times in a row.
 */
import type { BinaryString } from '../../../base/resp/reply.js';
import { type Pointer, upvalueIndex } from '../machine/c-api.js';
import type { Stack } from '../machine/stack.js';
import { type Search, searchIn } from './patterns/search.js';

/** The upvalues of an iterator. Lua never moves a string, so the address in the bookmark holds for as long as the subject is among them. */
enum Upvalue {
  Subject = 1,
  Pattern,
  Bookmark,
}

const BOOKMARK_BYTES = 4;

export class MatchIterators {
  private readonly cFunction: number;
  private latest: { readonly bookmark: Pointer; readonly search: Search } | null = null;

  constructor(main: Stack) {
    this.cFunction = main.addNative((lua) => this.pushNextMatch(lua));
  }

  /** Replaces the subject and the pattern on top, which must be strings, with an iterator. */
  push(lua: Stack, subjectStart: Pointer): void {
    const bookmark = lua.api.lua_newuserdata(lua.state, BOOKMARK_BYTES);
    lua.machine.pointers[bookmark / BOOKMARK_BYTES] = subjectStart;
    lua.api.lua_pushcclosure(lua.state, this.cFunction, Upvalue.Bookmark);
    // The new bookmark may have the address of one that Lua has collected.
    this.latest = null;
  }

  private pushNextMatch(lua: Stack): number {
    const bookmark = lua.api.lua_touserdata(lua.state, upvalueIndex(Upvalue.Bookmark));
    const search = this.searchAt(lua, bookmark);
    const { pointers } = lua.machine;
    if (!search.find(pointers[bookmark / BOOKMARK_BYTES] as Pointer, false)) return 0;
    pointers[bookmark / BOOKMARK_BYTES] = search.nextStart;
    return search.pushCaptures(1);
  }

  /** A search pushes to the stack of one thread, so a coroutine needs its own. */
  private searchAt(lua: Stack, bookmark: Pointer): Search {
    if (this.latest?.bookmark !== bookmark || this.latest.search.lua !== lua) {
      const pattern = lua.textAt(upvalueIndex(Upvalue.Pattern)) as BinaryString;
      this.latest = { bookmark, search: searchIn(lua, upvalueIndex(Upvalue.Subject), pattern) };
    }
    return this.latest.search;
  }
}
