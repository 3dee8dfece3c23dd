/** The file in a user's project that lists the causes which its authors have decided to live with. */
import * as v from 'valibot';
import { parseJson } from '../../../base/input/json-file.js';
import { checkShape, fields } from '../../../base/input/schema.js';
import { readUserFile } from '../../../base/input/user-file.js';
import { writeTextFile } from '../../../base/output/write-text-file.js';
import { formatJson } from '../../../base/text/printable.js';
import { patternProblem } from '../../../contracts/faults/kinds/command.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import { type AcceptedCause, HALF_DONE, HARMS } from '../exploration.js';

const TEXT = v.pipe(v.string(), v.trim(), v.nonEmpty('is empty'));
const PATTERN = v.pipe(
  v.string(),
  v.check(
    (text) => patternProblem(text) === null,
    ({ input }) => patternProblem(input) ?? '',
  ),
);
const FILE = fields({
  accepted: v.array(
    fields({
      harm: v.picklist([...HARMS, HALF_DONE]),
      commands: TEXT,
      keys: v.array(PATTERN),
      sentFrom: v.optional(fields({ file: TEXT, function: v.string() })),
      undecided: v.optional(TEXT),
      reason: TEXT,
    }),
  ),
});

export interface AcceptedFile {
  readonly causes: readonly AcceptedCause[];
  /** As it was parsed, with any fields that its authors have added. */
  readonly content: { readonly accepted: readonly unknown[] };
}

export const NOTHING_ACCEPTED: AcceptedFile = { causes: [], content: { accepted: [] } };

/** Throws a usage error. */
export function readAccepted(file: string): AcceptedFile {
  const source = {
    name: file,
    code: 'MALFORMED_ACCEPTED',
    hint: 'For example: {"accepted": [{"harm": "applied twice", "commands": "INCR", "keys": ["next-id"], "reason": "Gaps do no harm."}]}',
  };
  const parsed = parseJson(readUserFile(file, 'FILE_NOT_READABLE'), source);
  checkFormat('accepted', file, parsed, 'usage');
  return { causes: checkShape(FILE, parsed, source).accepted, content: Object(parsed) };
}

export function writeAccepted(
  file: string,
  { content }: AcceptedFile,
  added: readonly AcceptedCause[],
): Promise<void> {
  const whole = { ...content, version: FORMATS.accepted.version, accepted: [...content.accepted, ...added] };
  return writeTextFile(file, `${formatJson(whole, 2)}\n`);
}
