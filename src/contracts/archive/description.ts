/** What a backup says about itself, beside its keys. */
import { tryParseJson } from '../../base/text/json.js';

/** The content of the first part. */
export interface ArchiveDescription {
  /** The cluster that was saved, and its engine. */
  readonly cluster: string;
  readonly engine: string;
  /** When it was saved, in the format of ISO 8601. */
  readonly savedAt: string;
  /** The log entry up to which all keys are included, and its term; null if the engine has no common log. */
  readonly index: number | null;
  readonly term: number | null;
  /** Present if clients needed a password. The password itself is not saved. */
  readonly hadPassword?: true;
  /** The highest token of any lock, if there was one. The locks themselves are not saved. */
  readonly highestToken?: number;
}

/** Null if `content` describes no archive. */
export function parseDescription(content: Buffer): ArchiveDescription | null {
  const { cluster, engine, hadPassword, highestToken, index, savedAt, term } = parseObject(content);
  const isDescribed =
    typeof cluster === 'string' && typeof engine === 'string' && typeof savedAt === 'string';
  if (!isDescribed) return null;
  return {
    cluster,
    engine,
    savedAt,
    index: numberOrNull(index),
    term: numberOrNull(term),
    ...(hadPassword === true ? { hadPassword } : {}),
    ...(typeof highestToken === 'number' ? { highestToken } : {}),
  };
}

/** The number of keys in the last part; null if it has none. */
export function parseKeyCount(content: Buffer): number | null {
  return numberOrNull(parseObject(content).keys);
}

function parseObject(content: Buffer): Readonly<Record<string, unknown>> {
  return Object(tryParseJson(content.toString('utf8')));
}

function numberOrNull(value: unknown): number | null {
  return typeof value === 'number' ? value : null;
}
