/**
 * Accounts for every acknowledged write of a run: each key must have a possible final value, and a counter must have counted every
 * acknowledged increment. This finds less than the search for an order of all operations, but needs one pass, and says what is
 * missing. It covers only strings.
 */

import { ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { formatReply } from '../../../base/text/reply-text.js';
import { FinalValues } from '../../check/final-values.js';
import type { CommandWords } from '../../check/history.js';
import { type ScriptName, scriptNameOf } from '../../check/model/scripts.js';
import type { Finding, RunOperation } from '../run.js';

type Found = Finding & { readonly type: 'wrong final value' };

const COUNTING_SCRIPTS: ReadonlySet<ScriptName | undefined> = new Set(['increment', 'announce'] as const);

class KeyAccount {
  private readonly written = new Set<string | null>([null]);
  private readonly increments = { acknowledged: 0, unknown: 0 };

  constructor(
    private readonly key: string,
    private readonly values: FinalValues,
  ) {}

  wrote(value: string | null, { endedMs, invokedMs, outcome }: RunOperation): void {
    const until = outcome === 'acknowledged' ? endedMs : Number.POSITIVE_INFINITY;
    this.values.wrote(this.key, { value, from: invokedMs, until });
    this.written.add(value);
  }

  incremented({ outcome }: RunOperation): void {
    this.increments[outcome === 'acknowledged' ? 'acknowledged' : 'unknown'] += 1;
  }

  /** Null if the key may have this value. */
  judge(found: string | null): string | null {
    const { acknowledged, unknown } = this.increments;
    if (acknowledged + unknown > 0) return judgeCount(Number(found), acknowledged, unknown);
    const wrong = this.values.judge(this.key, found);
    if (wrong === null) return null;
    const later = `; ${shown(wrong.acknowledged)} was acknowledged later`;
    return `it has ${shown(found)}${this.written.has(found) ? later : ', which was never written'}`;
  }
}

function judgeCount(found: number, acknowledged: number, unknown: number): string | null {
  if (found >= acknowledged && found <= acknowledged + unknown) return null;
  const doubtful = unknown === 0 ? '' : `, and ${unknown} more may have happened`;
  return `it has ${found}, but the acknowledged increments add up to ${acknowledged}${doubtful}`;
}

/** `finalReads`: the last reads of the run, after which nothing was written. */
export function judgeFinalValues(
  operations: readonly RunOperation[],
  finalReads: readonly RunOperation[],
): readonly Found[] {
  const values = new FinalValues();
  const accounts = new Map<string, KeyAccount>();
  const accountOf = (key: string): KeyAccount => {
    const account = accounts.get(key) ?? new KeyAccount(key, values);
    accounts.set(key, account);
    return account;
  };
  for (const operation of operations) {
    if (operation.outcome === 'refused') continue;
    for (const { response, words } of commandsOf(operation)) record(words, response, operation, accountOf);
  }
  return finalReads.flatMap(({ command, outcome, response }): Found[] => {
    const key = command.kind === 'single' && command.words[0] === 'GET' ? command.words[1] : undefined;
    if (outcome !== 'acknowledged' || key === undefined) return [];
    const problem = accountOf(key).judge(typeof response === 'string' ? response : null);
    return problem === null ? [] : [{ type: 'wrong final value', key, message: problem }];
  });
}

/** The commands of a transaction, each with its response. Undefined: the outcome is unknown. */
function commandsOf({
  command,
  outcome,
  response,
}: RunOperation): readonly { readonly words: CommandWords; readonly response: Reply | undefined }[] {
  const isKnown = outcome === 'acknowledged';
  if (command.kind === 'single') return [{ words: command.words, response: isKnown ? response : undefined }];
  const responses = isKnown && Array.isArray(response) ? response : [];
  return command.commands.map((words, place) => ({ words, response: responses[place] }));
}

function record(
  words: CommandWords,
  response: Reply | undefined,
  operation: RunOperation,
  accountOf: (key: string) => KeyAccount,
): void {
  // A condition that did not hold, or an error: nothing was written.
  if (response === null || response instanceof ErrorReply) return;
  const [name, ...rest] = words;
  const [key = '', value = ''] = rest;
  switch (name) {
    case 'SET':
      accountOf(key).wrote(value, operation);
      return;
    case 'DEL':
      accountOf(key).wrote(null, operation);
      return;
    case 'INCR':
      accountOf(key).incremented(operation);
      return;
    case 'EVAL':
      if (COUNTING_SCRIPTS.has(scriptNameOf(words))) accountOf(words[3] ?? '').incremented(operation);
      return;
    case 'MSET':
      for (let at = 0; at < rest.length; at += 2)
        accountOf(rest[at] ?? '').wrote(rest[at + 1] ?? '', operation);
  }
}

function shown(value: string | null): string {
  return value === null ? 'no value' : formatReply(value);
}
