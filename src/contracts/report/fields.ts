/**
 * Reports are sent as maps of the Redis protocol. Each kind of report is declared once, as a table of its
 * fields. Its type, writer and parser are derived from the table, so a new field is one line.
 */
import { MapReply, type Reply } from '../../base/resp/reply.js';

/** How one value is sent. Undefined means that the field is left out, or that its value is invalid. */
export interface Field<Value> {
  write(value: Value): Reply | undefined;
  read(reply: Reply | undefined): Value | undefined;
  /** Its name in the map, if that is not the name of the field in lower case. */
  readonly mapName?: string;
  /** `INFO` shows it too. */
  readonly isInInfo?: true;
}

type FieldTable = Readonly<Record<string, Field<unknown>>>;

/** The type that a table describes. */
export type Described<Table extends FieldTable> = {
  readonly [Name in keyof Table]: Exclude<ReturnType<Table[Name]['read']>, undefined>;
};

export const text = valid((reply) => typeof reply === 'string');
export const number = valid((reply) => typeof reply === 'number');
export const nothing = valid((reply) => reply === null);

export const flag: Field<boolean> = {
  write: (value) => value,
  read: (reply) =>
    reply === true || reply === 1 ? true : reply === false || reply === 0 ? false : undefined,
};

/** An empty text is also read as null. */
export const textOrNull: Field<string | null> = {
  write: (value) => value,
  read: (reply) => (reply === '' || reply === null ? null : text.read(reply)),
};

export const numberOrNull: Field<number | null> = {
  write: (value) => value,
  read: (reply) => (reply === null ? null : number.read(reply)),
};

export const optionalText: Field<string | null> = optional(text);
export const optionalNumber: Field<number | null> = optional(number);

/** Null: the field is left out. */
export function optional<Value>(field: Field<Value>): Field<Value | null> {
  return {
    write: (value) => (value === null || value === undefined ? undefined : field.write(value)),
    read: (reply) => (reply === undefined ? null : field.read(reply)),
  };
}

export function oneOf<Choice extends string>(choices: readonly Choice[]): Field<Choice> {
  return { write: (value) => value, read: (reply) => choices.find((choice) => choice === reply) };
}

export function listOf<Item>(item: Field<Item>): Field<readonly Item[]> {
  return {
    write: (items) => items.map((one) => item.write(one) ?? null),
    read: (reply) => {
      if (!Array.isArray(reply)) return undefined;
      const items = reply.map((one: Reply) => item.read(one)).filter((one) => one !== undefined);
      return items.length === reply.length ? items : undefined;
    },
  };
}

/** An empty list is left out. */
export function optionalList<Item>(item: Field<Item>): Field<readonly Item[]> {
  const list = listOf(item);
  return {
    write: (items) => (items.length === 0 ? undefined : list.write(items)),
    read: (reply) => (reply === undefined ? [] : list.read(reply)),
  };
}

export function mapOf<Table extends FieldTable>(table: Table): Field<Described<Table>> {
  return {
    write: (value) => writeFields(table, value),
    read: (reply) => (reply instanceof MapReply ? readFields(table, reply) : undefined),
  };
}

/** A field whose name in the map differs from its name in the table. */
export function named<Value>(mapName: string, field: Field<Value>): Field<Value> {
  return { ...field, mapName };
}

export function inInfo<Value>(field: Field<Value>): Field<Value> {
  return { ...field, isInInfo: true };
}

/** In the order of the table. */
export function writeFields<Table extends FieldTable>(table: Table, report: Described<Table>): MapReply {
  const entries = Object.entries(table).map(
    ([name, field]) => [mapNameOf(name, field), field.write(report[name])] as const,
  );
  return new MapReply(entries.filter((entry): entry is [string, Reply] => entry[1] !== undefined));
}

/**
 * Throws TypeError with the name of the field if one is missing or has the wrong type. Unknown fields are
 * ignored.
 */
export function readFields<Table extends FieldTable>(table: Table, reply: Reply): Described<Table> {
  if (!(reply instanceof MapReply)) throw new TypeError('it is not a map');
  const replies = new Map(reply.entries);
  const values = Object.entries(table).map(([name, field]) => {
    const mapName = mapNameOf(name, field);
    const value = field.read(replies.get(mapName));
    if (value === undefined) throw new TypeError(`the field ${mapName} is missing or of the wrong type`);
    return [name, value] as const;
  });
  return Object.fromEntries(values) as Described<Table>;
}

/**
 * The part of a report that `INFO` shows: `commitIndex` as `raft_commit_index`, lists separated by commas.
 */
export function infoFields<Table extends FieldTable>(
  table: Table,
  report: Partial<Described<Table>> & { readonly engine: string },
): readonly (readonly [name: string, value: string])[] {
  return Object.entries(table)
    .filter(([, field]) => field.isInInfo)
    .map(([name]) => [
      `${report.engine}_${name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`)}`,
      String(report[name] ?? ''),
    ]);
}

function mapNameOf(name: string, field: Field<unknown>): string {
  return field.mapName ?? name.toLowerCase();
}

/** A value that is sent unchanged. */
function valid<Value extends Reply>(isValid: (reply: Reply | undefined) => reply is Value): Field<Value> {
  return { write: (value) => value, read: (reply) => (isValid(reply) ? reply : undefined) };
}
