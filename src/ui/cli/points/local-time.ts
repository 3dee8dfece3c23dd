/** Local times around a change of daylight saving time, when an hour is skipped or occurs twice. */

const MINUTE_MS = 60_000;
export const DAY_MS = 86_400_000;

/** What a local clock shows at `timeMs`, as the milliseconds at which a clock in UTC shows the same. */
export function shownAt(timeMs: number): number {
  return timeMs - new Date(timeMs).getTimezoneOffset() * MINUTE_MS;
}

/** The times at which a local clock shows `shownMs`, in their order: usually one, but none or two around a change. */
export function occurrencesOf(shownMs: number): readonly number[] {
  const offsets = [shownMs - DAY_MS, shownMs + DAY_MS].map((nearMs) => shownAt(nearMs) - nearMs);
  return [...new Set(offsets)]
    .map((offsetMs) => shownMs - offsetMs)
    .filter((timeMs) => shownAt(timeMs) === shownMs);
}

/** As in `2026-10-25T02:30:00+01:00`, which names one time wherever it is read. */
export function withOffset(timeMs: number): string {
  const offsetMs = shownAt(timeMs) - timeMs;
  const offset = new Date(Math.abs(offsetMs)).toISOString().slice(11, 16);
  return new Date(shownAt(timeMs))
    .toISOString()
    .replace(/(\.000)?Z$/, `${offsetMs < 0 ? '-' : '+'}${offset}`);
}
