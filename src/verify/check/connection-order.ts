/**
 * Checks that the writes of one connection take effect in the order in which they were sent. Linearizability does not demand that of
 * a pipeline, whose operations overlap.
 *
 * The connection writes 1, 2, 3, … to a key of its own, and each reply names the value that the write has replaced. That must be the
 * last acknowledged write before it, or one between the two whose outcome is unknown.
 */
import type { Reply } from '../../base/resp/reply.js';
import type { HistoryCommand } from './history.js';

type Ending = { readonly replaced: Reply } | 'refused' | 'unknown';

export interface OrderedWrite {
  readonly command: HistoryCommand;
  /** Writes may end in any order. Returns a violation as a clause, or null. */
  end(ending: Ending): string | null;
}

export class ConnectionOrderChecker {
  private sent = 0;
  private checked = 0;
  private readonly endings = new Map<number, Ending>();
  /** What the key may hold after the checked writes; 0 stands for no value. */
  private possible = [0];

  constructor(private readonly key: string) {}

  next(): OrderedWrite {
    this.sent += 1;
    const number = this.sent;
    return {
      command: { kind: 'single', words: ['SET', this.key, String(number), 'GET'] },
      end: (ending) => {
        this.endings.set(number, ending);
        return this.check();
      },
    };
  }

  private check(): string | null {
    for (;;) {
      const number = this.checked + 1;
      const ending = this.endings.get(number);
      if (ending === undefined) return null;
      this.endings.delete(number);
      this.checked = number;
      if (ending === 'unknown') this.possible.push(number);
      if (typeof ending === 'string') continue;
      const { key, possible } = this;
      const replaced = Number(ending.replaced);
      this.possible = [number];
      if (!possible.includes(replaced))
        return `write ${number} to ${key} followed ${writeName(replaced)} instead of ${possible.map(writeName).join(' or ')}`;
    }
  }
}

function writeName(number: number): string {
  return number === 0 ? 'no write' : `write ${number}`;
}
