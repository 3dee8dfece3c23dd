/**
 * The answer that the scripts in `scripts/` read. Its first line is `words`, or the kind of name that the shell completes itself. Each
 * further line has one word, in the form that the shell needs.
 */
import type { KnownNames } from './next-word.js';
import type { ShellCommands } from './shell-commands.js';
import { shellOffer } from './shell-offer.js';
import { shellWords, unquoted } from './shell-words.js';

/** Names come from files, so one may have characters that a shell would act on. No valid name has any. */
const PLAIN_WORD = /^[\w.,:=>-]+$/;

/** `line` ends at the cursor. Only bash passes `replaced`: the end of the word after `=`, `:` or an open quote, or else the whole word. */
export function shellAnswer(
  [shell, line = '', replaced = '']: readonly string[],
  commands: ShellCommands,
  names: KnownNames,
): string {
  const words = shellWords(line);
  const offer = shellOffer(words, commands, names);
  if (typeof offer === 'string') return `${offer}\n`;
  const keptLength = words.current.length - unquoted(replaced).length;
  const isInQuote = line.endsWith(`'${replaced}`) || line.endsWith(`"${replaced}`);
  const lines = offer
    .filter(({ word }) => PLAIN_WORD.test(word))
    .map(({ description, word }) => {
      if (shell === 'bash') return word.slice(keptLength).replaceAll('>', isInQuote ? '>' : '\\>');
      const [sentence = ''] = description.split(/(?<=\.) |\n/);
      if (shell === 'zsh') return word.replaceAll(':', '\\:') + (sentence && `:${sentence}`);
      return `${word.includes('>') ? `'${word}'` : word}\t${sentence || word}`;
    });
  return `${['words', ...lines].join('\n')}\n`;
}
