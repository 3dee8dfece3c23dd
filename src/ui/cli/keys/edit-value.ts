/** Edits a string, or a field of a hash, in the user's editor, and writes it back unless somebody has changed it meanwhile. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { errorMessage, UserError } from '../../../base/errors/user-error.js';
import type { BinaryString } from '../../../base/resp/reply.js';
import { toPrintable } from '../../../base/text/printable.js';
import { shellWord } from '../../../base/text/shell-word.js';
import type { Keys } from '../../../cluster/api/keys.js';
import { type LendTerminal, NOT_STARTED, runUserProgram } from '../../terminal/user-program.js';
import { describeError } from '../error-report.js';

interface EditContext {
  /** The field to edit, if the key holds a hash. */
  readonly field?: BinaryString | undefined;
  /** Called once to read and once to write, since the editor may stay open for hours. */
  readonly withKeys: <T>(work: (keys: Keys) => Promise<T>) => Promise<T>;
  readonly lendTerminal: LendTerminal;
  readonly environment?: NodeJS.ProcessEnv;
}

/**
 * Returns false if the user changed nothing. The key and the field keep their times to live. If a change is not written, the hint of the
 * `UserError` names the file that still has it.
 */
export async function editValue(key: BinaryString, context: EditContext): Promise<boolean> {
  const { field, withKeys, lendTerminal, environment = process.env } = context;
  const original = await withKeys((keys) =>
    field === undefined ? keys.get(key) : keys.send(['HGET', key, field]),
  );
  if (typeof original !== 'string')
    throw field === undefined
      ? new UserError('KEY_NOT_FOUND', `There is no key ${toPrintable(key)}.`, 'Create it with put.')
      : new UserError('KEY_NOT_FOUND', `${toPrintable(key)} has no field ${toPrintable(field)}.`);
  const editor = chooseEditor(environment);
  const file = writeDraft(original);
  const exitCode = await lendTerminal(() => runUserProgram(editor, { file, environment }));
  const edited = readDraft(file, original);
  const isChanged = edited !== original;
  try {
    if (exitCode !== 0) throw editorFailed(editor, exitCode, environment);
    if (isChanged) await withKeys((keys) => writeBack(keys, key, field, original, edited));
  } catch (error) {
    if (isChanged) {
      const { code, message } = describeError(error);
      throw new UserError(code, message, `Your version is kept in ${shellWord(file)}`);
    }
    removeDraft(file);
    throw error;
  }
  removeDraft(file);
  return isChanged;
}

/** $VISUAL and vi need a terminal that can move its cursor. */
function chooseEditor({ EDITOR = '', TERM, VISUAL = '' }: NodeJS.ProcessEnv): string {
  if (TERM !== 'dumb') return VISUAL.trim() || EDITOR.trim() || 'vi';
  const editor = EDITOR.trim() || VISUAL.trim();
  if (editor !== '') return editor;
  throw new UserError(
    'EDITOR_FAILED',
    'Nothing was written: vi does not work with TERM=dumb, and no other editor is set.',
    'Choose one in your shell: export EDITOR=ed',
  );
}

async function writeBack(
  keys: Keys,
  key: BinaryString,
  field: BinaryString | undefined,
  original: BinaryString,
  edited: BinaryString,
): Promise<void> {
  const command =
    field === undefined
      ? ['SET', key, edited, 'IFEQ', original, 'KEEPTTL']
      : ['EVAL', SET_FIELD_IF_EQUAL, '1', key, field, original, edited];
  if ((await keys.send(command)) !== null) return;
  const what = field === undefined ? '' : `the field ${toPrintable(field)} of `;
  throw new UserError(
    'PRECONDITION_FAILED',
    `Nothing was written: ${what}${toPrintable(key)} was changed, deleted or expired while you edited it.`,
  );
}

/** It takes a script to compare and set a field, since Paxos has no transactions. HSET would make a field that expires permanent. */
const SET_FIELD_IF_EQUAL =
  "if redis.call('HGET', KEYS[1], ARGV[1]) == ARGV[2] then return redis.call('HSETEX', KEYS[1], 'KEEPTTL', 'FIELDS', '1', ARGV[1], ARGV[3]) end";

/** Only this user can enter the folder. The file's name has nothing of the key, and its ending lets editors colour JSON. */
function writeDraft(value: BinaryString): string {
  try {
    const folder = mkdtempSync(resolve(tmpdir(), 'conclave-edit-'));
    const file = join(folder, /^\s*[[{]/.test(value) ? 'value.json' : 'value.txt');
    writeFileSync(file, value, { encoding: 'latin1', mode: 0o600 });
    return file;
  } catch (error) {
    const message = `Cannot write a file for the editor: ${errorMessage(error)}.`;
    throw new UserError('FILE_NOT_WRITABLE', message, 'Set TMPDIR to another folder.');
  }
}

/** Editors end a file with a line break, which would spoil a number or a token that had none. */
function readDraft(file: string, original: BinaryString): BinaryString {
  try {
    const saved = readFileSync(file, 'latin1');
    if (original.endsWith('\n')) return saved;
    return saved.replace(original.endsWith('\r') ? /\n$/ : /\r?\n$/, '');
  } catch (error) {
    throw new UserError('FILE_NOT_READABLE', `Nothing was written: ${errorMessage(error)}.`);
  }
}

function removeDraft(file: string): void {
  rmSync(dirname(file), { recursive: true, force: true });
}

function editorFailed(editor: string, exitCode: number | null, { TERM }: NodeJS.ProcessEnv): UserError {
  const start = `Nothing was written: the editor "${editor}"`;
  if (NOT_STARTED.includes(exitCode))
    return new UserError(
      'EDITOR_FAILED',
      `${start} could not be started.`,
      `Choose another in your shell: export ${TERM === 'dumb' ? 'EDITOR=ed' : 'VISUAL=nano'}`,
    );
  return new UserError(
    'EDITOR_FAILED',
    `${start} ended with ${exitCode === null ? 'a signal' : `code ${exitCode}`}.`,
  );
}
