/** What a backup says about itself, beside its keys. */
import { tryParseJson } from '../../base/text/json.js';

/** The content of the first part. */
export interface ArchiveDescription {
  /** The cluster that was saved, and its engine. */
  readonly cluster: string;
  readonly engine: string;
  /** When it was saved, in the format of ISO 8601. */
  readonly savedAt: string;
  /** The log entry up to which all keys are included, and its term; null if the engine has no common log, or there are shards. */
  readonly index: number | null;
  readonly term: number | null;
  /** Present if the cluster had shards. The keys are saved in the same way, so any cluster can take them. */
  readonly shards?: number;
  /** Present if clients needed a password. The password itself is not saved. */
  readonly hadPassword?: true;
  /** Present if the keys come from etcd. It says that no string is the head of a collection: see `migrations/bare-heads.ts` in the backups. */
  readonly hasWholeKeys?: true;
  /** The highest token of any lock, if there was one. The locks themselves are not saved. */
  readonly highestToken?: number;
}

/** Null if `content` describes no archive. */
export function parseDescription(content: Buffer): ArchiveDescription | null {
  const { cluster, engine, hadPassword, hasWholeKeys, highestToken, index, savedAt, shards, term } =
    parseObject(content);
  const isDescribed =
    typeof cluster === 'string' && typeof engine === 'string' && typeof savedAt === 'string';
  if (!isDescribed) return null;
  return {
    cluster,
    engine,
    savedAt,
    index: numberOrNull(index),
    term: numberOrNull(term),
    ...(typeof shards === 'number' ? { shards } : {}),
    ...(hadPassword === true ? { hadPassword } : {}),
    ...(hasWholeKeys === true ? { hasWholeKeys } : {}),
    ...(typeof highestToken === 'number' ? { highestToken } : {}),
  };
}

/** The content of the last part; null for what it lacks. */
export function parseEnd(content: Buffer): Readonly<Record<'keys' | 'highestToken', number | null>> {
  const { highestToken, keys } = parseObject(content);
  return { keys: numberOrNull(keys), highestToken: numberOrNull(highestToken) };
}

function parseObject(content: Buffer): Readonly<Record<string, unknown>> {
  return Object(tryParseJson(content.toString('utf8')));
}

function numberOrNull(value: unknown): number | null {
  return typeof value === 'number' ? value : null;
}
