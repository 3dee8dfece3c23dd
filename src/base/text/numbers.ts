/** Reads numbers and sizes as people type them. Functions that end in `Of` return NaN for other text. */
import { usageError } from '../errors/user-error.js';
import { quoted } from '../errors/wrong-value.js';

/** A finite number such as `0.25`, `.5` or `1e6`. */
export function numberOf(text: string): number {
  const value = /^[+-]?(\d+(\.\d*)?|\.\d+)(e[+-]?\d+)?$/i.test(text.trim()) ? Number(text) : Number.NaN;
  return Number.isFinite(value) ? value : Number.NaN;
}

/** An exact integer such as `10000`, `10,000`, `10_000`, `10k` or `1e4`. Not `10.000`, which has two readings. */
export function wholeOf(text: string): number {
  const match = /^([+-]?(?:\d+|[1-9]\d{0,2}(?:[,_]\d{3}){1,5}))(?:([kK])|(M)|[eE](\d+))?$/.exec(text.trim());
  const [, digits, thousands, millions, exponent = 0] = match ?? [];
  const value = Number(`${digits?.replaceAll(/[,_]/g, '')}e${thousands ? 3 : millions ? 6 : exponent}`);
  return Number.isSafeInteger(value) ? value : Number.NaN;
}

/** `0.1` or `10%`. */
export function fractionOf(text: string): number {
  const trimmed = text.trim();
  return numberOf(trimmed.endsWith('%') ? `${trimmed.slice(0, -1).trim()}e-2` : trimmed);
}

/** Bytes, from `512`, `64k`, `1.5GB` or `1 GiB`. `kilo`: the bytes of a `KB`; a `KiB` always has 1024. */
export function sizeOf(text: string, kilo = 1024): number {
  const [, amount = '', prefix, binary] =
    /^([\d.]+)\s*(?:([kmgt])(i)?)?b?$/.exec(text.trim().toLowerCase()) ?? [];
  if (prefix === undefined) return wholeOf(amount || text);
  const bytes = Math.round(numberOf(amount) * (binary ? 1024 : kilo) ** ('kmgt'.indexOf(prefix) + 1));
  return Number.isSafeInteger(bytes) ? bytes : Number.NaN;
}

/** Like `sizeOf`, but throws a usage error. */
export function parseSize(text: string): number {
  const bytes = sizeOf(text);
  if (bytes >= 0) return bytes;
  throw usageError('BAD_SIZE', `${quoted(text)} is not a memory size.`, 'Examples: 512mb, 2gb, "1.5 GiB".');
}
