/**
 * After `restore` and `recover`, a cluster uses positions in its log again that have named other writes. Its revisions are then those
 * positions plus an offset, so that a revision from before is older than all of its own, and is refused like any other that is gone.
 */

/**
 * Nobody knows how far the former cluster had come after its backup, or on its lost nodes. So the offset is the time in microseconds,
 * which grows faster than any log.
 */
export function revisionOffsetAt(wallMs: number): number {
  return 1000 * Math.floor(wallMs);
}

/** The fields of the questions, answers and refusals about the past that hold a revision if they are a number. */
const REVISION_FIELDS = ['revision', 'since', 'until', 'newest', 'earliest', 'latest', 'pinnedUntil'];

/** Copies plain data, and adds `offset` to each revision in it. */
export function shifted<Data>(data: Data, offset: number): Data {
  if (offset === 0 || typeof data !== 'object' || data === null) return data;
  if (Array.isArray(data)) return data.map((item) => shifted(item, offset)) as Data;
  const fields = Object.entries(data).map(([name, value]) => [
    name,
    typeof value === 'number' && REVISION_FIELDS.includes(name) ? value + offset : shifted(value, offset),
  ]);
  return Object.fromEntries(fields);
}
