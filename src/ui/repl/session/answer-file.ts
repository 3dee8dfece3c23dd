/** The file of `.output`. It receives answers; errors and remarks stay on the screen. */
import { appendFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import {
  errorMessage,
  explainFileError,
  systemErrorCode,
  usageError,
} from '../../../base/errors/user-error.js';
import { expandHome } from '../../../base/input/user-file.js';
import type { Sink } from './run.js';
import type { SettingValues } from './settings.js';

/** Creates or truncates the file and returns its full path. Throws if it cannot be written. */
export function beginAnswerFile(name: string): string {
  const path = resolve(expandHome(name));
  try {
    writeFileSync(path, '');
  } catch (error) {
    throw notWritable(error, path);
  }
  return path;
}

/** Redirects answers to the file, if one is set, and leaves messages to `sink`. */
export function answerFileBefore(sink: Sink, { output }: SettingValues): Sink {
  if (output === null) return sink;
  return {
    write: (chunk) => {
      try {
        appendFileSync(output, chunk);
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
