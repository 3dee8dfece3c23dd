/** One note for each command that the application sends and the cluster does not support. A pipeline or a script can hide such an error. */
import { pagePath } from '../../../base/system/page-path.js';
import { toPrintableText } from '../../../base/text/printable.js';
import type { Observer } from '../../../cluster/api/observer.js';
import { subjectOf, type Unsupported } from '../../../contracts/report/unsupported.js';

const COMMANDS_PAGE = 'docs/reference/redis-commands.md';
const SETTINGS_PAGE = 'docs/reference/redis-settings.md';
const DIFFERENCES_PAGE = 'docs/reference/redis-differences.md';

export class UnsupportedNotes {
  private readonly noted = new Set<string>();
  private stop: (() => void) | null = null;

  /** Call it before the command starts. A series of runs calls it for each, and gets no note twice. */
  begin(observer: Pick<Observer, 'followUnsupported'>, write: (text: string) => void): void {
    this.end();
    try {
      this.stop = observer.followUnsupported((unsupported) => {
        const subject = subjectOf(unsupported);
        if (!this.noted.has(subject))
          write(
            `Note: ${linesOf(unsupported)
              .map((line) => toPrintableText(line))
              .join('\n  ')}\n`,
          );
        this.noted.add(subject);
      });
    } catch (error) {
      // A note is not worth the end of the application.
      write(`Warning: conclave cannot note unsupported commands: ${(error as Error).message}\n`);
    }
  }

  /** Writes the notes that are still due. */
  end(): void {
    const { stop } = this;
    this.stop = null;
    stop?.();
  }
}

function linesOf({ command, kind, reason }: Unsupported): readonly string[] {
  switch (kind) {
    case 'missing':
      return [`a client sent ${command}, which conclave does not support.`, `See ${pagePath(COMMANDS_PAGE)}`];
    case 'refused':
      return [
        `a client sent ${command}, which this cluster refused:`,
        reason,
        `See ${pagePath(COMMANDS_PAGE)}`,
      ];
    case 'ignored':
      return [`a client sent ${command}, which has no effect.`, reason, `See ${pagePath(SETTINGS_PAGE)}`];
    case 'differs':
      return [
        `a client sent ${command}, which works differently here.`,
        reason,
        `See ${pagePath(SETTINGS_PAGE)}`,
      ];
    case 'slots':
      return [
        `a client's ${command} failed on keys in different hash slots (CROSSSLOT).`,
        'With shards, give the keys of one command, transaction or script the same',
        'hash tag, which is the part in braces: {user:1}:name and {user:1}:mail.',
        `See ${pagePath(DIFFERENCES_PAGE)}`,
      ];
  }
}
