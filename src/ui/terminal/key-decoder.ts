/** Turns what a terminal sends, in whatever pieces, into the names of keys. Ink 6 knows no pastes, and takes Delete for Backspace. */
import { emitKeypressEvents, type Key } from 'node:readline';
import { PassThrough } from 'node:stream';
import { StringDecoder } from 'node:string_decoder';
import { isPrintable, pasteKey, TEXT, UNDO_KEYS } from './key-input.js';

/** Nobody types so much at once, so it is a paste even if the terminal does not mark it. */
export const BURST_BYTES_MIN = 200;
/** How long an Esc on a full screen may still turn out to begin another key. */
export const ESCAPE_MS = 30;
const SEQUENCE_MS = 500;
const PASTE_PAUSE_MS = 100;
const ESCAPE = '\u001b';
const CTRL_C = '\u0003';
const PASTE_START = `${ESCAPE}[200~`;
const PASTE_END = `${ESCAPE}[201~`;
const UNFINISHED = new RegExp(`^${ESCAPE}(?:\\[\\[?[0-?]*|O\\d?)?$`);

export class KeyDecoder {
  private readonly utf8 = new StringDecoder();
  private readonly key: RegExp;
  private readonly names: string[] = [];
  private unread = '';
  /** The part of a marked paste that is not handed over yet; null outside of a paste. */
  private pasted: string | null = null;
  private isBurst = false;
  private isAfterReturn = false;
  private timer: NodeJS.Timeout | undefined;

  /**
   * On a `screen`, Esc and Ctrl-C close things. So Esc means Alt only with the keys that edit words, and the Ctrl-C that ends an
   * unfinished paste is no key. On a `line`, Esc means Alt with any key, as in a shell, and a paste that stalls is shown.
   */
  constructor(
    private readonly handle: (names: readonly string[]) => void,
    private readonly place: 'line' | 'screen' = 'screen',
  ) {
    const withAlt = place === 'line' ? `^${ESCAPE}` : 'bdf\u007f';
    this.key = new RegExp(`^(?:${ESCAPE}(?:\\[\\[?[0-?]*[$@-~]|O\\d?[A-Za-z]|[${withAlt}])|.)`, 'su');
  }

  get isInPaste(): boolean {
    return this.pasted !== null || this.names.length > 0;
  }

  readonly read = (chunk: Buffer | string): void => {
    clearTimeout(this.timer);
    this.unread += this.utf8.write(chunk);
    this.isBurst = chunk.length >= BURST_BYTES_MIN || (this.isBurst && this.names.length > 0);
    while (this.unread !== '' && !UNFINISHED.test(this.unread)) {
      // A screen needs single characters, since each of them may be a command.
      const isText = this.pasted !== null || (this.isBurst && this.place === 'line');
      const text = isText ? /^\P{Cc}+/u.exec(this.unread) : null;
      const [sent = ''] = text ?? this.key.exec(this.unread) ?? [];
      this.unread = this.unread.slice(sent.length);
      if (sent !== '\n' || !this.isAfterReturn) this.take(sent);
      this.isAfterReturn = sent === '\r';
    }
    // More of a paste may follow, and drawing each part would be slow.
    if (this.pasted === null && !this.isBurst) this.flush();
    else this.timer = setTimeout(this.flush, PASTE_PAUSE_MS);
  };

  close(): void {
    clearTimeout(this.timer);
  }

  private take(sent: string): void {
    if (this.pasted === null) {
      if (sent === PASTE_START) this.pasted = '';
      else this.names.push(sent === '\t' && this.isBurst ? TEXT + sent : nameOf(sent));
    } else if (sent === PASTE_END) {
      this.names.push(pasteKey(this.pasted));
      [this.pasted, this.isBurst] = [null, false];
    } else if (sent.endsWith(CTRL_C) && this.unread === '') {
      this.pasted = null;
      if (this.place === 'line') this.names.push('ctrl-c');
    } else this.pasted += sent;
  }

  private readonly flush = (): void => {
    if (this.pasted && this.place === 'line') {
      this.names.push(pasteKey(this.pasted));
      this.pasted = '';
    } else if (this.pasted === null && this.unread !== '') {
      const isEscape = this.unread === ESCAPE;
      const giveUp = (): void => {
        this.unread = '';
        if (isEscape) this.handle(['escape']);
      };
      this.timer = setTimeout(giveUp, isEscape && this.place === 'screen' ? ESCAPE_MS : SEQUENCE_MS);
    }
    if (this.names.length > 0) this.handle(this.names.splice(0));
  };
}

/** Node knows the sequences of all common terminals. */
function nameOf(sent: string): string {
  if (!/\p{Cc}/u.test(sent)) return isPrintable(sent) ? sent : TEXT + sent;
  if (sent === ESCAPE) return 'escape';
  if (sent === '\r' || sent === '\n') return 'return';
  let key: Key = {};
  const parser = new PassThrough().on('keypress', (_, parsed: Key) => {
    key = parsed;
  });
  emitKeypressEvents(parser);
  parser.emit('data', sent);
  const { ctrl, meta, name, shift } = key;
  if (name === undefined) return Object.keys(UNDO_KEYS).find((one) => UNDO_KEYS[one] === sent) ?? 'unknown';
  const shifted = shift && name === (ctrl ? 'delete' : 'tab') ? `shift-${name}` : name;
  return ctrl || meta ? `${ctrl ? 'ctrl' : 'meta'}-${shifted}` : shifted;
}
