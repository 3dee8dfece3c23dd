/** Makes a terminal break a message between words. */
import { visibleWidth } from '../../../base/text/paint.js';

/**
 * Fills a row with spaces if the next word does not fit, so that the terminal wraps there by itself. A line break would cut a suggested
 * command in two, and a user who copies it would run the first half. `columns` is 0 or undefined if the width is unknown.
 */
export function softWrap(message: string, columns: number | undefined): string {
  if (!columns) return message;
  return message.replace(/.+/g, (line) => {
    let used = 0;
    // Spaces within quotes belong to a value, so a quoted text counts as one word.
    return line.replace(/ |(?:"[^"]*"|(?<!\w)'[^']*'|[^ ])+/g, (word) => {
      const width = visibleWidth(word);
      const gap = used + width > columns && width <= columns ? columns - used : 0;
      used = (used + gap + width) % columns;
      return ' '.repeat(gap) + word;
    });
  });
}
