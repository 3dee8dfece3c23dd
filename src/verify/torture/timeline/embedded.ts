/** Data within an HTML page. */

/** JSON for the content of a script element: without `<`, no value can end the element or begin a comment. */
export function embeddedJson(value: unknown): string {
  return JSON.stringify(value).replaceAll('<', '\\u003c');
}
