/** Splits lists as people type them, or as `"$(cat FILE)"` gives them. */

/**
 * The items between commas and line ends, without surrounding space, blank lines and lines of comment. An empty item
 * stays, for the caller to refuse: it may be a variable that was not set.
 */
export function splitList(text: string): string[] {
  return text
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .filter((line) => line !== '' && !line.startsWith('# '))
    .join('\n')
    .split(/,\n?|\n/)
    .map((item) => item.trim());
}
