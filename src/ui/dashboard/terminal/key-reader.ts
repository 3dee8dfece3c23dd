/** Turns what a terminal sends, in whatever pieces, into the names of keys. Ink 6 knows no pastes, and takes Delete for Backspace. */
import { emitKeypressEvents, type Key } from 'node:readline';
import { PassThrough } from 'node:stream';
import { BURST_BYTES_MIN, PASTE_PAUSE_MS } from '../../repl/prompt/key-queue.js';
import { pasteKey, TEXT } from '../control/key-names.js';

const ESCAPE = '\u001b';
const CTRL_C = '\u0003';
const PASTE_START = `${ESCAPE}[200~`;
const PASTE_END = `${ESCAPE}[201~`;
/** Alt counts only with the keys that edit words. Any other key has quickly followed Esc. */
const KEY = new RegExp(`^(?:${ESCAPE}(?:\\[\\[?[0-?]*[$@-~]|O[A-Za-z]|[bdf\u007f])|.)`, 'su');
const UNFINISHED = new RegExp(`^${ESCAPE}(?:\\[[0-?]*|O)?$`);
/** How long an Esc may still turn out to begin another key. */
export const ESCAPE_MS = 30;
const SEQUENCE_MS = 500;

export class KeyReader {
  private unread = '';
  private readonly names: string[] = [];
  private isAfterReturn = false;
  private timer: NodeJS.Timeout | undefined;

  constructor(private readonly handle: (names: readonly string[]) => void) {}

  readonly read = (chunk: string): void => {
    clearTimeout(this.timer);
    this.unread += chunk;
    const isBurst = chunk.length + this.names.length >= BURST_BYTES_MIN;
    while (this.unread !== '' && !UNFINISHED.test(this.unread)) {
      if (!this.unread.startsWith(PASTE_START)) this.takeKey(isBurst);
      else if (!this.takePaste()) break;
    }
    // More of an unmarked paste may follow.
    if (this.names.length >= BURST_BYTES_MIN) this.timer = setTimeout(this.flush, PASTE_PAUSE_MS);
    else this.flush();
  };

  close(): void {
    clearTimeout(this.timer);
  }

  private readonly flush = (): void => {
    if (UNFINISHED.test(this.unread)) {
      const isEscape = this.unread === ESCAPE;
      const giveUp = (): void => {
        this.unread = '';
        if (isEscape) this.handle(['escape']);
      };
      this.timer = setTimeout(giveUp, isEscape ? ESCAPE_MS : SEQUENCE_MS);
    }
    if (this.names.length > 0) this.handle(this.names.splice(0));
  };

  private takeKey(isBurst: boolean): void {
    const [sent = ''] = KEY.exec(this.unread) ?? [];
    this.unread = this.unread.slice(sent.length);
    if (sent === '\t' && isBurst) this.names.push(TEXT + sent);
    else if (sent !== '\n' || !this.isAfterReturn) this.names.push(nameOf(sent));
    this.isAfterReturn = sent === '\r';
  }

  /** Returns false while the end is missing. Ctrl-C drops a paste whose end does not come. */
  private takePaste(): boolean {
    const end = this.unread.indexOf(PASTE_END);
    if (end >= 0) {
      this.names.push(pasteKey(this.unread.slice(PASTE_START.length, end)));
      this.unread = this.unread.slice(end + PASTE_END.length);
    } else if (this.unread.endsWith(CTRL_C)) this.unread = '';
    return end >= 0;
  }
}

/** Node knows the sequences of all common terminals. */
function nameOf(sent: string): string {
  if (!/\p{Cc}/u.test(sent)) return sent;
  if (sent === ESCAPE) return 'escape';
  if (sent === '\r' || sent === '\n') return 'return';
  let key: Key = {};
  const parser = new PassThrough().on('keypress', (_, parsed: Key) => {
    key = parsed;
  });
  emitKeypressEvents(parser);
  parser.emit('data', sent);
  const { ctrl, meta, name = 'unknown', shift } = key;
  if (ctrl || meta) return `${ctrl ? 'ctrl' : 'meta'}-${name}`;
  return shift && name === 'tab' ? 'shift-tab' : name;
}
