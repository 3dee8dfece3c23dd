/**
 * The forms of MessagePack that scripts can write and read. Most values begin with a number: an integer itself, or the length of what
 * follows. A small number is part of the first byte, and a larger one follows it, with its highest byte first.
 */

export interface Family {
  /** The first byte is `base` plus the number, if that is from `min` to `max`. */
  readonly small: { readonly base: number; readonly min: number; readonly max: number };
  /** The first byte of the narrowest other form, whose number has `width` bytes. With each byte up to `last`, the width doubles. */
  readonly wide: { readonly first: number; readonly last: number; readonly width: number };
}

export const UNSIGNED: Family = {
  small: { base: 0x00, min: 0, max: 127 },
  wide: { first: 0xcc, last: 0xcf, width: 1 },
};
export const SIGNED: Family = {
  small: { base: 0x100, min: -32, max: -1 },
  wide: { first: 0xd0, last: 0xd3, width: 1 },
};
export const STRING: Family = {
  small: { base: 0xa0, min: 0, max: 31 },
  wide: { first: 0xd9, last: 0xdb, width: 1 },
};
export const ARRAY: Family = {
  small: { base: 0x90, min: 0, max: 15 },
  wide: { first: 0xdc, last: 0xdd, width: 2 },
};
export const MAP: Family = {
  small: { base: 0x80, min: 0, max: 15 },
  wide: { first: 0xde, last: 0xdf, width: 2 },
};

/** The first bytes of the values that have no such number. */
export enum Mark {
  Nil = 0xc0,
  False = 0xc2,
  True = 0xc3,
  Float32 = 0xca,
  Float64 = 0xcb,
}
