/** What `/` finds in the timeline, the locks and the commands. */

/** Case does not matter, and `!text` passes all that lacks the text. */
export function passesFilter(text: string, filter: string): boolean {
  const isInverse = filter.startsWith('!');
  const wanted = (isInverse ? filter.slice(1) : filter).toLowerCase();
  return wanted === '' || text.toLowerCase().includes(wanted) !== isInverse;
}
