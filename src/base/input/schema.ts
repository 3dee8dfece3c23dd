/** Checks parsed JSON against a valibot schema, and names the field that is wrong. */
import * as v from 'valibot';
import { misspeltField } from '../errors/did-you-mean.js';
import { usageError } from '../errors/user-error.js';
import { shortened } from '../errors/wrong-value.js';
import type { JsonSource } from './json-file.js';

/** Like `v.object`, which ignores unknown fields, but refuses those that look like a misspelling of a known one. */
export function fields<const Entries extends v.ObjectEntries>(
  entries: Entries,
): v.GenericSchema<unknown, v.InferOutput<v.ObjectSchema<Entries, undefined>>> {
  const spelling = v.rawCheck<unknown>(({ dataset, addIssue }) => {
    const message = misspeltField(dataset.value, Object.keys(entries));
    if (message !== null) addIssue({ message });
  });
  return v.pipe(v.unknown(), spelling, v.object(entries));
}

/** Returns the output of the schema. Throws a usage error. */
export function checkShape<Output>(
  schema: v.GenericSchema<unknown, Output>,
  value: unknown,
  { name, code, hint }: JsonSource,
): Output {
  const result = v.safeParse(schema, value, { abortEarly: true, message: describeIssue });
  if (result.success) return result.output;
  const [issue] = result.issues;
  const path = v.getDotPath(issue);
  throw usageError(code, `${name}: ${path === null ? '' : `${shortened(path)}: `}${issue.message}.`, hint);
}

function describeIssue({ input, expected, received, type }: v.BaseIssue<unknown>): string {
  if (input === undefined) return 'this field is missing';
  if (expected === 'never') return 'this field is unknown';
  const wanted =
    expected ?? (type === 'check' || type === 'custom' ? 'another value' : type.replaceAll('_', ' '));
  return `expected ${type.endsWith('length') ? 'length ' : ''}${wanted}, got ${shortened(received)}`;
}
