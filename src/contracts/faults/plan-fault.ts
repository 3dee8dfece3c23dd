/** Plans faults from words, as typed after `conclave fault`. */

import { suggest } from '../../base/errors/did-you-mean.js';
import { usageError } from '../../base/errors/user-error.js';
import { quoted, readFrom } from '../../base/errors/wrong-value.js';
import { parseDuration } from '../../base/text/duration.js';
import { FAULT_KINDS, RULE_KINDS, requireKind } from './catalogue.js';
import type {
  Action,
  FaultCluster,
  FaultKind,
  FaultOption,
  FaultPlan,
  FaultWords,
  Rules,
} from './fault-kind.js';
import { faultLineOf } from './fault-words.js';
import { isForEveryNode } from './node-fault.js';
import { planBesideProxy } from './proxy-faults.js';

const FOR_OPTION = 'for';
const FOR: FaultOption = {
  description: 'End the fault after this time, such as 10s.',
  value: { name: 'TIME', parse: parseDuration },
};

export function optionsOf(kind: FaultKind): Readonly<Record<string, FaultOption>> {
  return { ...kind.options, [FOR_OPTION]: FOR };
}

export function takesDuration({ hasOwnTime, isInstant }: FaultKind): boolean {
  return !hasOwnTime && !isInstant;
}

/** Plans a fault such as `['partition', 'n1,n2', '--for', '10s']`. Throws a usage error for a wrong word. */
export async function planFault(words: readonly string[], cluster: FaultCluster): Promise<FaultPlan> {
  const { kind, sorted } = readFault(words);
  return planKind(kind, sorted, cluster);
}

/** A step of a schedule, whose nodes are known. */
export type StepPlan = FaultPlan<Rules | Action> & { readonly kind: FaultKind };

/** Like `planFault`, for every kind in the catalogue. */
export async function planStep(words: readonly string[], cluster: FaultCluster): Promise<StepPlan> {
  const kind = requireKind(words[0] ?? '', FAULT_KINDS);
  return { ...(await planKind(kind, sortWords(kind, words), cluster)), kind };
}

/** Needs no cluster. Throws a usage error for an unknown fault or option, and for a wrong number of arguments. */
export function readFault(words: readonly string[]): {
  readonly kind: FaultKind<Rules>;
  readonly sorted: FaultWords;
} {
  const kind = requireKind(words[0] ?? '', RULE_KINDS);
  return { kind, sorted: sortWords(kind, words) };
}

/** `words`: with valid options. */
export async function planKind<Effect extends Rules | Action>(
  kind: FaultKind<Effect>,
  words: FaultWords,
  cluster: FaultCluster,
): Promise<FaultPlan<Effect>> {
  const duration = words.options.get(FOR_OPTION);
  if (duration !== undefined && !takesDuration(kind)) {
    const reason = kind.isInstant ? 'no duration' : 'a time of its own';
    throw usageError('UNEXPECTED_ARGUMENT', `${kind.name} has ${reason}.`, 'Leave out --for.');
  }
  const forMs = duration === undefined ? null : parseDuration(duration);
  const effect = await planBesideProxy(kind, words, cluster);
  const rules: Partial<Rules> = 'parts' in effect ? effect : {};
  return { ...effect, text: rules.text ?? faultText(kind, words), forMs: rules.lastsMs ?? forMs };
}

/** As typed after `conclave fault`, without the duration. */
function faultText(kind: FaultKind, { arguments: given, options }: FaultWords): string {
  const flags = [...options]
    .filter(([name]) => name !== FOR_OPTION)
    .flatMap(([name, value]) => (value === '' ? [`--${name}`] : [`--${name}`, value]));
  return faultLineOf([kind.name, ...given, ...flags]);
}

/** Separates options from arguments, and checks their number. */
function sortWords(kind: FaultKind, [alias = '', ...words]: readonly string[]): FaultWords {
  const options = new Map<string, string>();
  const given: string[] = [];
  const rest = [...(kind.aliases?.[alias] ?? []), ...words];
  for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
    if (!word.startsWith('--')) {
      given.push(word);
      continue;
    }
    const [name = '', value] = word.slice(2).split(/=(.*)/s);
    options.set(name, optionValue(kind, name, value ?? null, rest));
  }
  checkArguments(kind, given);
  checkRequiredOptions(kind, options);
  return { arguments: given, options };
}

/** Takes the value of an option from `rest` if it is not in the same word, and checks it. */
function optionValue(kind: FaultKind, name: string, attached: string | null, rest: string[]): string {
  const known = optionsOf(kind);
  const option = Object.hasOwn(known, name) ? known[name] : undefined;
  if (option === undefined) {
    const names = Object.keys(known).map((each) => `--${each}`);
    const code = RULE_KINDS.some((each) => each === kind) ? 'UNKNOWN_OPTION' : 'UNEXPECTED_ARGUMENT';
    throw usageError(code, `${kind.name} has no option --${name}.`, suggest(`--${name}`, names));
  }
  if (option.value === null) return '';
  const text = attached ?? rest.shift();
  if (text === undefined) throw usageError('NO_VALUE', `--${name} needs a value.`, option.description);
  readFrom(`--${name}`, text, option.value.parse);
  return text;
}

function checkArguments(kind: FaultKind, given: readonly string[]): void {
  const missing = kind.arguments.filter(({ isRequired }) => isRequired)[given.length];
  if (missing !== undefined) {
    throw usageError(
      'MISSING_ARGUMENT',
      `${kind.name} needs ${missing.name}: ${missing.description}`,
      example(kind),
    );
  }
  const isOpen = kind.arguments.some(({ isMultiple }) => isMultiple === true);
  if (isOpen || given.length <= kind.arguments.length) return;
  throw usageError(
    'UNEXPECTED_ARGUMENT',
    `${kind.name} does not take ${quoted(given[kind.arguments.length] ?? '')}.`,
    example(kind),
  );
}

function checkRequiredOptions(kind: FaultKind, given: ReadonlyMap<string, string>): void {
  const missing = Object.entries(kind.options ?? {}).find(
    ([name, { isRequired }]) => isRequired === true && !given.has(name),
  );
  if (missing === undefined) return;
  throw usageError('MISSING_OPTION', `${kind.name} needs --${missing[0]}.`, example(kind));
}

function example({ examples }: FaultKind): string {
  return `For example: ${examples[0]}`;
}

/** Whether the step strikes commands or imitates Redis, instead of disturbing the cluster itself. */
export function isForApplicationsOnly(plan: StepPlan): boolean {
  return (
    'parts' in plan && (plan.eviction !== undefined || [...plan.parts.values()].flat().some(isForEveryNode))
  );
}
