/** Displays the register of a Paxos node as its key, plus the database number unless that is 0. */

/** `register`: one character for the database number, then the key. The result is ASCII. */
export function registerText(register: string): string {
  const database = register.charCodeAt(0);
  const key = register.slice(1).replace(/[^\x21-\x7e]/g, (character) => {
    return `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`;
  });
  return database === 0 ? key : `${key} (database ${database})`;
}
