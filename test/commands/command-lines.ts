/** Runs commands that are written as one line, so that a test reads like what a user types. Each space ends a word. */
import type { Conclave, Failure, Outcome, RunOptions } from './conclave.js';

/** The methods of `Conclave`. `more` is for words that may have spaces, such as paths. */
interface CommandLines {
  run(line: string, options?: RunOptions): Promise<Outcome>;
  output(line: string, ...more: string[]): Promise<string>;
  json(line: string, ...more: string[]): Promise<never>;
  failure(line: string, ...more: string[]): Promise<Failure>;
}

export function commandLines(conclave: Conclave): CommandLines {
  return {
    run: (line, options) => conclave.run(line.split(' '), options),
    output: (line, ...more) => conclave.output(...line.split(' '), ...more),
    json: (line, ...more) => conclave.json(...line.split(' '), ...more),
    failure: (line, ...more) => conclave.failure(...line.split(' '), ...more),
  };
}
