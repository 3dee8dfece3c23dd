/** The file of `.output`. It receives answers; errors and remarks stay on the screen. */
import { appendFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import {
  errorMessage,
  explainFileError,
  systemErrorCode,
  usageError,
} from '../../../base/errors/user-error.js';
import { expandHome } from '../../../base/input/user-file.js';
import type { OutputFile } from '../../cli/output-file.js';
import type { Run, Sink } from './run.js';
import type { SettingValues } from './settings.js';

/** Answers have the values of a cluster, so only the owner may read a new file. */
const MODE = 0o600;

/** Creates or truncates the file and returns it under its full path. `isQuiet`: the answer names what it replaces. Throws if it cannot be written. */
export async function beginAnswerFile(name: string, run: Run, isQuiet: boolean): Promise<OutputFile> {
  const path = resolve(expandHome(name));
  const { OutputFile } = await import('../../cli/output-file.js');
  const file = await OutputFile.choose(path, 'a file of answers', {
    confirm: run.confirm,
    writeMessage: isQuiet ? () => undefined : run.writeMessage,
  });
  // Answers are appended one by one, so the file is emptied in place, and a program that follows it goes on.
  const empty = (): Promise<void> =>
    writeFile(path, '', { mode: MODE }).catch((error: unknown) => {
      throw notWritable(error, path);
    });
  await file.writeWith(empty, true);
  return file;
}

/** Redirects answers to the file, if one is set, and leaves messages to `sink`. */
export function answerFileBefore(sink: Sink, { output }: SettingValues): Sink {
  if (output === null) return sink;
  return {
    write: (chunk) => {
      try {
        appendFileSync(output, chunk, { mode: MODE });
      } catch (error) {
        throw notWritable(error, output);
      }
    },
    writeMessage: (text) => sink.writeMessage(text),
  };
}

function notWritable(error: unknown, path: string): unknown {
  if (systemErrorCode(error) === 'ENOSPC') return explainFileError(error, path);
  const reason = errorMessage(error);
  return usageError(
    'FILE_NOT_WRITABLE',
    `Cannot write to ${path}: ${reason}.`,
    'Choose another file: .output FILE',
  );
}
