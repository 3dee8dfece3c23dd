/** The reference of commands says each thing once, and still leads from each command to all that its help says. */
import { expect, test } from 'vitest';
import { commandsPage, listedCommands, REPEATED_WORDS_MAX } from './commands-page.js';

const page = commandsPage().replace(/\\(.)/g, '$1');
const sections = new Map(
  page.split('\n## ').map((section) => [section.split('\n')[0]!.toLowerCase().replaceAll(' ', '-'), section]),
);

function withLinkedSections(anchor: string): string {
  const section = sections.get(anchor)!;
  const linked = [...section.matchAll(/\]\(#(.*?)\)/g)].map(([, target]) => sections.get(target!));
  return [section, ...linked].join('\n');
}

test('no long explanation stands twice', () => {
  const lines = page
    .replace(/^```\n.*?^```$/gms, '')
    .split('\n')
    .filter((line) => !line.includes(']('))
    .filter((line) => line.replace(/^- `.*?`: /, '').split(' ').length > REPEATED_WORDS_MAX);
  expect(lines.length).toBeGreaterThan(100);
  expect(lines.filter((line, at) => lines.indexOf(line) !== at)).toEqual([]);
});

test('a command names all its flags, and each sentence of its help is at most one link away', () => {
  const missing = listedCommands().flatMap(({ args, description = '', flags, id }) => {
    const anchor = `conclave-${id.replace(':', '-')}`;
    const own = Object.values(flags).filter(({ helpGroup, hidden }) => !hidden && helpGroup !== 'GLOBAL');
    const sentences = [description, ...[...Object.values(args), ...own].map((one) => one.description ?? '')]
      .flatMap((text) => text.split(/\n|(?<=\.) /))
      .map((sentence) => sentence.trim());
    const section = sections.get(anchor)!.replaceAll('[no-]', '');
    const reachable = withLinkedSections(anchor);
    return [
      ...own.map(({ name }) => `\`--${name}`).filter((name) => !section.includes(name)),
      ...sentences.filter((sentence) => !reachable.includes(sentence)),
    ].map((text) => `${id}: ${text}`);
  });
  expect(missing).toEqual([]);
});
