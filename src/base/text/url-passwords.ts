/** Keeps the passwords of URLs out of messages and files. */

/** Up to the last @ of the word, since a password may contain anything. */
const PASSWORD = /(:\/\/[^\s:/@]{0,256}:)\S{1,4096}@/g;

export function withoutPasswords(text: string): string {
  return text.replace(PASSWORD, '$1…@');
}
