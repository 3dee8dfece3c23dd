/** Edits, expires, copies and deletes what is selected in the view of keys, and says how that went. */
import { errorMessage, UserError } from '../../../../base/errors/user-error.js';
import type { BinaryString } from '../../../../base/resp/reply.js';
import { replyText } from '../../../../base/resp/reply-text.js';
import { formatCount } from '../../../../base/text/count.js';
import { parseDuration } from '../../../../base/text/duration.js';
import { sizeText } from '../../../../base/text/figures.js';
import type { Span } from '../../../../base/text/span.js';
import type { Send } from '../../../../cluster/api/collection-pages.js';
import { countMatching, deleteMatching } from '../../../../cluster/api/key-deletion.js';
import type { Keys } from '../../../../cluster/api/keys.js';
import { editValue } from '../../../cli/keys/edit-value.js';
import type { LendTerminal } from '../../../terminal/user-program.js';
import { readDetails } from '../../model/keys/key-details.js';
import type { KeyFilter } from '../../model/keys/key-filter.js';
import { shortName } from '../../model/keys/key-name.js';
import type { RowName } from '../../model/keys/tree-rows.js';
import type { Acting, WithKeys } from '../acting.js';

/** Terminals drop a long sequence without a word: tmux from 1 MiB of Base64 on. */
const COPY_BYTES_MAX = 512 * 1024;
/** Leaves room for the answers in 80 columns. */
const QUESTION_COLUMNS = 64;
const PROGRESS_MS = 200;

export interface KeyTerminal {
  readonly lend: LendTerminal;
  readonly copy: (bytes: BinaryString) => void;
}

export interface KeyContext {
  /** Null: the dashboard is read-only. */
  readonly acting: Acting | null;
  readonly terminal: KeyTerminal;
  /** Opens the input line. Esc closes it without an answer. */
  readonly askLine: (prompt: string, onAnswer: (text: string) => void) => void;
  readonly redraw: () => void;
}

/** What was selected when the key was pressed: the tree may move before the user answers. */
export interface Target extends RowName {
  readonly database: number;
  readonly filter: KeyFilter;
  readonly send: Send;
  /** The value of the selected element, in an opened collection. */
  readonly element: BinaryString | undefined;
  /** The selected field, in an opened hash. */
  readonly field: BinaryString | undefined;
  readonly onEdited: () => void;
  readonly onDeleted: () => void;
  readonly refresh: () => void;
}

export class KeyActions {
  /** The progress or result of the last action, until the user goes on. */
  notice: Span | null = null;
  private counting: AbortController | null = null;
  private deleting: AbortController | null = null;
  private isEditing = false;
  private progressMs = 0;

  constructor(private readonly context: KeyContext) {}

  /**
   * Any key ends a count, since its question would take a key that is meant for something else. Esc also stops a deletion.
   * Returns whether that was all that the key should do.
   */
  interrupt(key: string): boolean {
    const work = this.counting ?? (key === 'escape' ? this.deleting : null);
    if (work === null || work.signal.aborted) return false;
    work.abort(new Error('Stopped.'));
    return key === 'escape';
  }

  copyName({ name }: Target): void {
    this.report(async () => this.copy(name, 'name'));
  }

  copyValue({ element, isBranch, name, send }: Target): void {
    this.report(async () => {
      if (isBranch) throw new Error('A branch has no value. Enter shows its keys.');
      if (element !== undefined) return this.copy(element, 'value');
      await requireString(send, name, 'Open it with Enter, and copy one element.');
      return this.copy(replyText(await send(['GETRANGE', name, '0', String(COPY_BYTES_MAX)])), 'value');
    });
  }

  edit(target: Target): void {
    const withKeys = this.context.acting?.keysOf(target.database);
    if (withKeys === undefined || this.isEditing || !this.requireKey(target)) return;
    const { field, name, send } = target;
    this.isEditing = true;
    this.change('edit', async () => {
      try {
        if (field === undefined)
          await requireString(
            send,
            name,
            'Only a string, or a field of an opened hash, can be edited. Press : to run a Redis command.',
          );
        const isChanged = await editValue(name, {
          field,
          withKeys,
          lendTerminal: this.context.terminal.lend,
        });
        const what = field === undefined ? shortName(name) : `${shortName(field, 24)} of ${shortName(name)}`;
        if (isChanged) target.onEdited();
        return isChanged ? `saved ${what}` : `${what} is unchanged`;
      } finally {
        this.isEditing = false;
      }
    });
  }

  expire(target: Target): void {
    const withKeys = this.context.acting?.keysOf(target.database);
    if (withKeys === undefined || !this.requireKey(target)) return;
    const { name } = target;
    this.context.askLine(`Time to live of ${shortName(name, 28)} (90s, 2h, never):`, (answer) => {
      const text = answer.trim().toLowerCase();
      if (text !== '') this.change('expire', () => withKeys((keys) => setTimeToLive(keys, name, text)));
    });
  }

  delete(target: Target): void {
    const { acting } = this.context;
    if (acting === null) return;
    const withKeys = acting.keysOf(target.database);
    if (target.isBranch) {
      if (this.deleting === null) void this.confirmBranch(target, withKeys);
      return;
    }
    const name = shortName(target.name);
    acting.ask(`Delete ${name} from database ${target.database}?`, () =>
      this.change('delete', async () => {
        const count = await withKeys((keys) => keys.delete([target.name]));
        target.onDeleted();
        return count > 0 ? `deleted ${name}` : `${name} was already gone`;
      }),
    );
  }

  /** Counts anew, since the tree may be old or unfinished. */
  private async confirmBranch(target: Target, withKeys: WithKeys): Promise<void> {
    const { filter, name } = target;
    const counting = new AbortController();
    const { signal } = counting;
    const onProgress = (count: number): void => this.progress('Counting', count);
    this.counting = counting;
    onProgress(0);
    try {
      const count = await withKeys((keys) =>
        countMatching(filtered(keys, filter), { prefix: name }, { signal, onProgress }),
      );
      signal.throwIfAborted();
      this.notice = null;
      const start = `Delete ${formatCount(count, filter.exact === null ? 'key' : 'matching key')} under `;
      if (count === 0) target.onDeleted();
      else
        this.context.acting?.ask(`${start}${shortName(name, QUESTION_COLUMNS - start.length)}?`, () =>
          this.change('delete', () => this.deleteBranch(target, withKeys)),
        );
    } catch (error) {
      this.show({ text: `Nothing was deleted. ${failureText(error)}`, colour: 'red' });
    } finally {
      if (this.counting === counting) this.counting = null;
    }
  }

  private async deleteBranch(target: Target, withKeys: WithKeys): Promise<string> {
    const { filter, name } = target;
    this.deleting = new AbortController();
    const { signal } = this.deleting;
    let deleted = 0;
    const onProgress = (count: number): void => {
      deleted = count;
      this.progress('Deleting', count);
    };
    const result = (): string => `deleted ${formatCount(deleted, 'key')} under ${shortName(name)}`;
    try {
      await withKeys((keys) =>
        deleteMatching(filtered(keys, filter), { prefix: name }, { signal, onProgress }),
      );
      target.onDeleted();
      return result();
    } catch (error) {
      target.refresh();
      throw new Error(`${result()} and did not finish. ${failureText(error)}`, { cause: error });
    } finally {
      this.deleting = null;
    }
  }

  /** A terminal does not say whether it has accepted the text. */
  private copy(bytes: BinaryString, what: string): string {
    if (bytes.length > COPY_BYTES_MAX)
      throw new Error(
        `Nothing was copied: the ${what} has more than ${sizeText(COPY_BYTES_MAX)}. Print it with conclave get.`,
      );
    this.context.terminal.copy(bytes);
    return `sent the ${what} to the clipboard; the terminal must allow that (OSC 52)`;
  }

  private requireKey({ isBranch }: Target): boolean {
    if (isBranch)
      this.show({ text: 'Select a single key. Enter shows those of a branch.', colour: 'yellow' });
    return !isBranch;
  }

  /** The result also goes to the timeline, where the path of a refused edit can be found later. */
  private change(busy: string, work: () => Promise<string>): void {
    const result = work().catch((error: unknown) => {
      throw new Error(failureText(error), { cause: error });
    });
    this.report(() => result);
    void this.context.acting?.attempt(busy, () => result);
  }

  private report(work: () => Promise<string>): void {
    work().then(
      (text) => this.show({ text, colour: 'green' }),
      (error: unknown) => this.show({ text: failureText(error), colour: 'red' }),
    );
  }

  private progress(verb: string, count: number): void {
    if (performance.now() - this.progressMs < PROGRESS_MS) return;
    this.progressMs = performance.now();
    this.show({ text: `${verb}: ${formatCount(count, 'key')} so far. Esc stops.`, colour: 'yellow' });
  }

  show(notice: Span): void {
    this.notice = notice;
    this.context.redraw();
  }
}

async function setTimeToLive(keys: Keys, key: BinaryString, text: string): Promise<string> {
  const isForever = text === 'never';
  if (isForever) await keys.send(['PERSIST', key]);
  // PERSIST does not tell a missing key from one without a time to live.
  const exists = await keys.send(isForever ? ['EXISTS', key] : ['PEXPIRE', key, String(parseDuration(text))]);
  if (Number(exists) === 0) throw new Error(`${shortName(key)} no longer exists.`);
  return `${shortName(key)} ${isForever ? 'never expires' : `expires in ${text.replace(/\d$/, '$&s')}`}`;
}

async function requireString(send: Send, key: BinaryString, advice: string): Promise<void> {
  const { type } = await readDetails(send, key);
  if (type === 'none') throw new Error(`${shortName(key)} no longer exists.`);
  if (type !== 'string') throw new Error(`${shortName(key)} is a ${type}. ${advice}`);
}

/** Keys that the filter hides are neither counted nor deleted. */
function filtered(keys: Keys, { passes }: KeyFilter): Pick<Keys, 'delete' | 'scanPages'> {
  return {
    delete: (names) => keys.delete(names),
    async *scanPages(choice) {
      for await (const page of keys.scanPages(choice)) yield page.filter(passes);
    },
  };
}

function failureText(error: unknown): string {
  return error instanceof UserError && error.hint ? `${error.message} ${error.hint}` : errorMessage(error);
}
