/** JSON as `cjson.encode` writes it. */
import { formatRounded } from '../../../base/resp/double.js';
import { LuaType, type Pointer } from '../machine/c-api.js';
import type { Stack } from '../machine/stack.js';
import type { Encoded } from './encoded.js';
import { type JsonSettings, Switch } from './json-settings.js';
import { isAtKey, type Notation, type OpenTable, PAIRS, positionsOf, SLOTS_PER_LEVEL } from './value-walk.js';

enum Mark {
  Quote = 0x22,
  Comma = 0x2c,
  Colon = 0x3a,
  ArrayBegin = 0x5b,
  ArrayEnd = 0x5d,
  ObjectBegin = 0x7b,
  ObjectEnd = 0x7d,
}

/** By byte. Redis escapes two more than JavaScript does. */
const SPELLINGS = Array.from({ length: 256 }, (_, byte) =>
  JSON.stringify(String.fromCharCode(byte)).slice(1, -1).replace('/', '\\/').replace('\x7f', '\\u007f'),
);
const SPELLING_LENGTHS = Uint8Array.from(SPELLINGS, ({ length }) => length);

/** A long string is copied in pieces, each of which counts as progress. */
const PIECE_BYTES = 4096;

export class JsonWriter implements Notation {
  constructor(
    private readonly lua: Stack,
    private readonly settings: JsonSettings,
    private readonly output: Encoded,
    readonly levelMax: number = settings.encodeDepthMax,
  ) {}

  addPlain(type: LuaType, outer: OpenTable | null): void {
    const { lua, output } = this;
    const isKey = this.beginMember(type, outer);
    if (type === LuaType.String) this.addString();
    else if (type === LuaType.Number) output.addText(isKey ? `"${this.numberText()}"` : this.numberText());
    else if (type === LuaType.Boolean) output.addText(lua.booleanAt(-1) ? 'true' : 'false');
    else if (type === LuaType.Nil || type === LuaType.LightUserdata) output.addText('null');
    else if (type === LuaType.Table) this.refuseLevel(this.levelMax + 1);
    else this.refuse('type not supported');
  }

  open(level: number, outer: OpenTable | null): number {
    this.beginMember(LuaType.Table, outer);
    if (!this.lua.reserve(SLOTS_PER_LEVEL)) this.refuseLevel(level);
    const length = this.listLength();
    this.output.addByte(length === PAIRS ? Mark.ObjectBegin : Mark.ArrayBegin);
    return length;
  }

  close({ length }: OpenTable): void {
    this.output.addByte(length === PAIRS ? Mark.ObjectEnd : Mark.ArrayEnd);
  }

  /** Writes what separates a member from the one before, and returns whether it is a key. */
  private beginMember(type: LuaType, outer: OpenTable | null): boolean {
    if (outer === null) return false;
    const isKey = isAtKey(outer);
    if (isKey && type !== LuaType.String && type !== LuaType.Number)
      this.refuse('table key must be a number or string');
    if (outer.memberCount > 1) this.output.addByte(isKey || outer.length !== PAIRS ? Mark.Comma : Mark.Colon);
    return isKey;
  }

  private listLength(): number {
    const positions = positionsOf(this.lua);
    if (positions === null || positions.highest === 0) return PAIRS;
    const { count, highest } = positions;
    const { sparseRatio, sparseSafeLength, convertsSparseArrays } = this.settings;
    if (sparseRatio === 0 || highest <= Math.max(sparseSafeLength, sparseRatio * count)) return highest;
    return convertsSparseArrays === Switch.On ? PAIRS : this.refuse('excessively sparse array');
  }

  private numberText(): string {
    const value = this.lua.numberAt(-1);
    const { encodesInvalidNumbers, precision } = this.settings;
    if (Number.isFinite(value) || encodesInvalidNumbers === Switch.On) return formatRounded(value, precision);
    return encodesInvalidNumbers === Switch.AsNull ? 'null' : this.refuse('must not be NaN or Inf');
  }

  private addString(): void {
    const { lua, output } = this;
    const start = lua.bytesAt(-1);
    const end = start + lua.lengthAt(-1);
    output.addByte(Mark.Quote);
    for (let at = start; at < end; at += PIECE_BYTES) this.addSpelled(at, Math.min(end, at + PIECE_BYTES));
    output.addByte(Mark.Quote);
  }

  /** Claims one byte for each at once, and more at each escape. */
  private addSpelled(start: Pointer, end: Pointer): void {
    const { output } = this;
    const source = this.lua.machine.bytes;
    let to = output.claim(end - start);
    let target = output.bytes;
    for (let at = start; at < end; at += 1) {
      const byte = source[at] as number;
      if (SPELLING_LENGTHS[byte] === 1) target[to++] = byte;
      else {
        const spelling = SPELLINGS[byte] as string;
        output.claim(spelling.length - 1);
        target = output.bytes;
        for (let index = 0; index < spelling.length; index += 1) target[to++] = spelling.charCodeAt(index);
      }
    }
  }

  private refuse(reason: string): never {
    return this.lua.fail(`Cannot serialise ${this.lua.typeNameAt(-1)}: ${reason}`);
  }

  private refuseLevel(level: number): never {
    return this.lua.fail(`Cannot serialise, excessive nesting (${level})`);
  }
}
