/** Escapes text for HTML and SVG. */

/** For content and for attributes in double quotes. XML allows no control characters and no U+FFFF, even escaped. */
export function escapeMarkup(text: string): string {
  return text
    .replaceAll(/\p{Cc}/gu, ' ')
    .replaceAll(/[\p{Noncharacter_Code_Point}\p{Surrogate}]/gu, '\ufffd')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;')
    .replaceAll('"', '&quot;');
}
