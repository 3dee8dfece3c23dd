/** Turns what a script returns into a reply. No metamethod runs, so the script cannot act any more. */
import { countStep } from '../../base/progress/work-meter.js';
import { REPLY_BYTES_MAX } from '../../base/resp/limits.js';
import {
  type BinaryString,
  DoubleReply,
  ErrorReply,
  MapReply,
  type Reply,
  SetReply,
  SimpleString,
  VerbatimReply,
} from '../../base/resp/reply.js';
import { replyBytesMax } from '../../base/resp/reply-size.js';
import { REPLY_NESTING_MAX, replyTooLong } from './limits.js';
import { LuaType } from './machine/c-api.js';
import type { Stack } from './machine/stack.js';
import { toInt64 } from './numbers.js';

const TOO_DEEP = new ErrorReply('ERR reached lua stack limit');
const LINE_BYTES_MAX = 64 * 1024;
/** Counted for every value besides its text. */
const VALUE_BYTES = replyBytesMax(null);

/** The text of an error or a status. As in C, it ends at a zero byte. */
export function asLine(text: BinaryString): BinaryString {
  const [line = ''] = text.slice(0, LINE_BYTES_MAX).split('\0', 1);
  return line.replace(/[\r\n]/g, ' ');
}

export class ReplyReader {
  /** A table can hold the same long string, or the same table, many times. */
  private bytesLeft = REPLY_BYTES_MAX;

  constructor(
    private readonly lua: Stack,
    private readonly protocol: 2 | 3,
  ) {}

  /** Pops a value that is inside `depth` tables. */
  pop(depth: number): Reply {
    const reply = this.read(depth);
    this.lua.pop();
    return reply;
  }

  private read(depth: number): Reply {
    const { lua } = this;
    countStep();
    this.spend(VALUE_BYTES);
    switch (lua.typeAt(-1)) {
      case LuaType.String:
        return this.text();
      case LuaType.Number: {
        // Adding 0 turns -0 into 0.
        const integer = Math.trunc(lua.numberAt(-1)) + 0;
        return Number.isSafeInteger(integer) ? integer : toInt64(integer);
      }
      case LuaType.Boolean:
        if (this.protocol === 3) return lua.booleanAt(-1);
        return lua.booleanAt(-1) ? 1 : null;
      case LuaType.Table:
        if (depth >= REPLY_NESTING_MAX || !lua.reserve(6)) return TOO_DEEP;
        return (this.mayHaveFields() ? this.readTyped(depth + 1) : undefined) ?? this.readArray(depth + 1);
      default:
        return null;
    }
  }

  private spend(bytes: number): void {
    this.bytesLeft -= bytes;
    if (this.bytesLeft < 0) throw replyTooLong();
  }

  private text(): BinaryString {
    this.spend(this.lua.lengthAt(-1));
    return this.lua.textAt(-1) as BinaryString;
  }

  /** Walking the keys of a short array costs less than looking up every name. */
  private mayHaveFields(): boolean {
    const { lua } = this;
    lua.pushNil();
    for (let count = 0; lua.nextPair(); count += 1) {
      if (count > 16 || lua.typeAt(-2) === LuaType.String) {
        lua.pop(2);
        return true;
      }
      lua.pop();
    }
    return false;
  }

  private field<Value>(name: string, type: LuaType, read: () => Value): Value | undefined {
    const value = this.lua.pushField(name) === type ? read() : undefined;
    this.lua.pop();
    return value;
  }

  /** A field such as `err` or `map` decides the type of the reply. A big number is sent as a bulk string. */
  private readTyped(depth: number): Reply | undefined {
    return (
      this.field('err', LuaType.String, () => new ErrorReply(asLine(this.text()), 'received')) ??
      this.field('ok', LuaType.String, () => new SimpleString(asLine(this.text()))) ??
      this.field('double', LuaType.Number, () => new DoubleReply(this.lua.numberAt(-1))) ??
      this.field('big_number', LuaType.String, () => asLine(this.text())) ??
      this.field('verbatim_string', LuaType.Table, () => this.readVerbatim()) ??
      this.field('map', LuaType.Table, () => this.readMap(depth)) ??
      this.field('set', LuaType.Table, () => this.readSet(depth))
    );
  }

  private readVerbatim(): Reply | undefined {
    const hasFormat = this.field('format', LuaType.String, () => true);
    return hasFormat && this.field('string', LuaType.String, () => new VerbatimReply(this.text()));
  }

  private readMap(depth: number): Reply {
    const entries: [Reply, Reply][] = [];
    for (this.lua.pushNil(); this.lua.nextPair();) {
      const value = this.pop(depth);
      entries.push([this.read(depth), value]);
    }
    return new MapReply(entries);
  }

  private readSet(depth: number): Reply {
    const items: Reply[] = [];
    for (this.lua.pushNil(); this.lua.nextPair();) {
      this.lua.pop();
      items.push(this.read(depth));
    }
    return new SetReply(items);
  }

  /** The array ends before the first nil. */
  private readArray(depth: number): Reply {
    const { lua } = this;
    const items: Reply[] = [];
    for (lua.pushItem(-1, 1); !lua.isAbsent(-1); lua.pushItem(-1, items.length + 1))
      items.push(this.pop(depth));
    lua.pop();
    return items;
  }
}
