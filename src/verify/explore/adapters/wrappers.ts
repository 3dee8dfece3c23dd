/** Keeps the programs that start test runners from storing or reusing results. */
import { dirname, join } from 'node:path';
import { CommandLine } from '../../../base/text/command-line.js';
import { adaptTaskRunner } from '../../chaos/task-runners/adapt-task-runner.js';
import { gateExit } from './connection.js';
import { COVERAGE_RUNNER, SOCKET_VARIABLE } from './protocol.js';
import { isRerun } from './selection.js';

/** The explorer removes the folder of its socket after the run. */
const runFolder = (): string => dirname(process.env[SOCKET_VARIABLE] ?? '');

/** The flags of nyc and c8 that may be followed by the command, since they take no value. */
const COVERAGE_SWITCH =
  /=|^-[acs]$|^--(no-.*|100|all|allow-?external|(babel-?)?cache|check-?coverage|clean|compact|eager|es-?modules|exclude-?(after|node).*|experimental.*|hook.*|instrument|merge-?async|omit-?relative|per-?file|preserve.*|(produce-?)?source-?map|show.*|silent|skip.*|use.*)$/i;

function withoutCoverage(tool: string, words: string[]): string[] {
  const start = words.findIndex((word, at) => {
    const before = words[at - 1] ?? '';
    return (
      word === '--' ||
      (!/^(-|true$|false$)/.test(word) && (!before.startsWith('-') || COVERAGE_SWITCH.test(before)))
    );
  });
  if (/^(report|check-coverage|merge)$/.test(words[start] ?? '')) process.exit(0);
  if (words[start] === 'instrument') return words;
  const line = new CommandLine(words, start);
  line.remove('checkcoverage|100', 'switch');
  line.remove('t|tempdir(ectory)?|r|reporter', 'value');
  const folder = join(runFolder(), `coverage-${process.pid}`);
  line.add(`--temp-directory=${folder}`, '--reporter=none', '--check-coverage=false');
  line.remove('producesourcemap', 'switch');
  // nyc rewrites the code, whose lines are then known only from its source maps.
  if (tool === 'nyc') line.add(`--temp-dir=${folder}`, '--produce-source-map=true');
  else line.add('--100=false');
  return line.words;
}

/** Returns the arguments that the program is to get. */
export function adaptWrapper(program: string, words: string[]): string[] {
  const tool = /\/(nyc|c8)\/bin\/\1(\.js)?$/.exec(program)?.[1];
  if (tool === undefined) return adaptTaskRunner(program, words, runFolder());
  gateExit(COVERAGE_RUNNER);
  return isRerun() ? withoutCoverage(tool, words) : words;
}
