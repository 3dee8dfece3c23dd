/** `conclave trace`: runs a command and prints its trace as lanes, a list or JSON, or draws it as SVG. */

import { checkWritable } from '../../../base/input/user-file.js';
import { tonePaint } from '../../../base/text/tones.js';
import type { Backend } from '../../../cluster/api/backend.js';
import { hasUnicode } from '../../terminal/glyphs.js';
import type { CommandContext } from '../command-context.js';
import type { CommandTable } from '../command-table.js';
import type { ChooseOutput } from '../output-file.js';
import { diagramOf } from './diagram.js';
import { innerCommand } from './inner-command.js';
import { runTraced, type TracedRun } from './run-traced.js';
import { traceToJson } from './trace-json.js';
import { drawTrace } from './trace-svg.js';
import { formatTrace } from './trace-text.js';

export interface TraceRequest {
  /** The command to trace, with its arguments. */
  readonly words: readonly string[];
  /** Flags that apply to every command. */
  readonly flags: readonly string[];
  readonly backend: Backend;
  readonly table: CommandTable;
  /** Whether this word is a Redis command that nodes may support. */
  readonly isRedisCommand: (word: string) => boolean;
  readonly context: CommandContext;
  readonly svgFile: string | undefined;
  readonly chooseOutput: ChooseOutput;
  /** Print a list with all details instead of lanes. */
  readonly isList: boolean;
  readonly isJson: boolean;
}

/** Returns what `--json` prints. The exit code is that of the command. */
export async function printTrace(request: TraceRequest): Promise<object> {
  const { flags, isJson, isRedisCommand, backend, context, svgFile, table, words } = request;
  if (svgFile !== undefined) checkWritable(svgFile);
  const command = innerCommand(words, isJson ? [...flags, '--json'] : flags, table, isRedisCommand);
  const svg = svgFile === undefined ? null : await request.chooseOutput(svgFile, 'an SVG picture');
  const run = await runTraced(command, backend, table, context);
  const { exitCode } = run.outcome;
  if (run.trace !== null) await svg?.write(drawTrace(diagramOf(run.trace), words.join(' ')));
  if (exitCode !== 0) context.setExitCode(exitCode);
  if (isJson) context.writeMessage(run.outcome.messages);
  else printAsText(run, request);
  return { ...toJson(run, request), replaced: svg?.replaced };
}

function printAsText({ lost, outcome, trace }: TracedRun, request: TraceRequest): void {
  const { isList, context, svgFile } = request;
  if (trace !== null) {
    const style = {
      width: process.stdout.columns || null,
      isUnicode: hasUnicode(process.env),
      paint: tonePaint(context.paint),
      isList,
    };
    context.write(formatTrace(diagramOf(trace), style));
    if (outcome.output !== '') context.write(`\n${outcome.output}`);
    if (svgFile !== undefined) context.writeMessage(`Wrote ${svgFile}.\n`);
  }
  for (const node of lost) {
    context.writeMessage(
      `${node} stopped reporting its steps: it went down, or sent more than could be read.\n`,
    );
  }
  context.writeMessage(outcome.messages);
}

/** An error of the command comes first, in the usual form of errors, followed by the trace. */
function toJson({ lost, outcome, trace }: TracedRun, { backend, svgFile, words }: TraceRequest): object {
  const { json } = outcome;
  const isError = typeof json === 'object' && json !== null && 'error' in json && outcome.exitCode !== 0;
  return {
    ...(isError ? json : { answer: json }),
    cluster: backend.name,
    engine: backend.engine,
    command: words,
    ...(trace === null ? { nodes: [], steps: [], durationMs: null } : traceToJson(trace)),
    lost,
    ...(svgFile === undefined ? {} : { svg: svgFile }),
  };
}
