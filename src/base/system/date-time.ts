/** Points in time for people, in the local time zone. */

const padded = (number: number, digits = 2): string => String(number).padStart(digits, '0');

/** As in `12:34:56.789`. */
export function timeOfDay(timeMs: number): string {
  const date = new Date(timeMs);
  const clock = [date.getHours(), date.getMinutes(), date.getSeconds()].map((part) => padded(part));
  return `${clock.join(':')}.${padded(date.getMilliseconds(), 3)}`;
}

/** The time of day, after the date unless that is today. */
export function dateTime(timeMs: number): string {
  const [day, today] = [new Date(timeMs), new Date()].map(
    (date) => `${date.getFullYear()}-${padded(date.getMonth() + 1)}-${padded(date.getDate())}`,
  );
  return day === today ? timeOfDay(timeMs) : `${day} ${timeOfDay(timeMs)}`;
}
