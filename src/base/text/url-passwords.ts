/** Keeps the passwords of URLs out of messages and files. */

const HIDDEN = '…';
/** Up to the last @ of the word, since a password may contain anything. */
const PASSWORD = /(:\/\/[^\s:/]{0,256}:)\S{1,4096}@/g;
/** What precedes a password, and the password, in one word of a command line. */
const IN_WORD = [
  /(:\/+[^:/]{0,256}:)(.{1,4096})@/s,
  /([?&](?:password|pass|auth)=)([^&]{1,4096})/is,
  // The scheme was left out.
  /^([^\s:/]{0,256}:)(?!\/)(.{1,4096})@[^@]{1,256}:\d/s,
];
/** redis-cli takes a lone word before the @ for the password. */
const LONE_WORD = /(:\/\/)([^:]{1,4096})@/s;

/**
 * `words` is the command line. A message may cut one of them short or split it at a comma, and a password may contain a space,
 * so the text alone does not always show what is one.
 */
export function withoutPasswords(text: string, words: readonly string[] = []): string {
  // If a move has a file for the password, the lone word is a user.
  const patterns = words.some((word) => /^--(from|to)-password-file/.test(word))
    ? IN_WORD
    : [...IN_WORD, LONE_WORD];
  let rest = text;
  for (const word of words) {
    for (const [, before = '', password = ''] of patterns.map((pattern) => pattern.exec(word) ?? []))
      if (password !== '') rest = withoutEnd(withoutBeginning(rest, before, password), password);
  }
  return rest.replace(PASSWORD, `$1${HIDDEN}@`);
}

/** Whether a line has a URL with a password, also one that is quoted because it contains a space. */
export function hasPassword(line: string): boolean {
  return line.includes('://') && IN_WORD.some((pattern) => pattern.test(line));
}

/** Hides as much of the password as follows `before`. A bare colon precedes too much else, so only the end counts there. */
function withoutBeginning(text: string, before: string, password: string): string {
  if (before === ':') return text;
  const [first, ...others] = text.split(before);
  const hidden = others.map((part) => {
    let length = 0;
    while (length < password.length && part[length] === password[length]) length += 1;
    // Another word may begin like the password by chance.
    const isPassword = length > 0 && (length === password.length || !/\w/.test(part[length] ?? ''));
    return isPassword ? HIDDEN + part.slice(length) : part;
  });
  return [first, ...hidden].join(before);
}

/** Hides as much of the password as precedes an @. */
function withoutEnd(text: string, password: string): string {
  let rest = text;
  for (let start = 0; start < password.length && rest.includes('@'); start += 1) {
    if (start === 0 || /\W/.test(password.slice(start - 1, start + 1)))
      rest = rest.replaceAll(`${password.slice(start)}@`, `${HIDDEN}@`);
  }
  return rest;
}
