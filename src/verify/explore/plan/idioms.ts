/** The harmless idioms that look like a window. Such a pair of requests gets no fault; `exemptions.ts` has the rules that apply after one. */

export const IDIOMS = {
  'one-batch': 'The client sends both requests without waiting in between.',
  watched: 'The request is under WATCH, so a change of its key aborts the transaction.',
  'has-expiry': 'The key already has a time to live, which the write keeps.',
  'distant-expiry':
    'The time to live is not set within two requests, so it probably belongs to another operation.',
  'expiry-among-others':
    'The time to live is set along with other commands, which make an operation of their own.',
  renewed: 'The key gets a new time to live with the write, or right after it.',
  'named-member': 'The caller named the member without reading it, so it knows the member from elsewhere.',
  'index-entry': 'The member is removed from other keys too, like an entry of several indexes.',
  'copied-first': 'The value was stored elsewhere just before it was taken out.',
  'no-owner': 'The value of the key is a constant or the time of day, so it names no owner.',
  'holds-data': 'The key later gets another value, so it holds data and is no lock.',
  'guarded-key':
    'Some test changes such a key by a script, under WATCH or with a comparison, so the code knows how to release a lock.',
  'conditional-write': 'The write has a condition of its own, such as NX or IFEQ.',
  'blind-increment': 'The increment also comes without the read, so it does not depend on it.',
  'filled-cache': 'The first call only fills a missing key, and a cache that is filled twice does no harm.',
  'lock-between':
    'A lock, a pop or a script comes before the read of each call, and may keep them from overlapping.',
} as const;

export type Idiom = keyof typeof IDIOMS;

/** Returns the first idiom whose condition holds. */
export function firstIdiom(conditions: Partial<Record<Idiom, boolean>>): Idiom | null {
  return (Object.keys(conditions) as Idiom[]).find((idiom) => conditions[idiom]) ?? null;
}
