/** Plan files: `sim shrink --output` writes them and `sim replay --plan` reads them. */
import * as v from 'valibot';
import type { Plan } from '../../sim/plan.js';
import { checkFormat } from '../../terminal/input/file-format.js';
import { parseJson } from '../../terminal/input/json-file.js';
import { checkShape, fields } from '../../terminal/input/schema.js';
import { readUserFile, writeUserFile } from '../../terminal/input/user-file.js';
import { FORMATS } from '../../versions/formats.js';
import { findBug } from './find-bug.js';
import { convertFirstReleasePlan } from './first-release-plan.js';
import { planSchema } from './plan-schema.js';

const VERSION = FORMATS.plan.version;
const FILE = fields({
  version: v.literal(VERSION),
  plan: planSchema,
  bug: v.nullable(v.string()),
  invariant: v.string(),
});

export interface PlanInFile {
  readonly plan: Plan;
  readonly bug: string | null;
  /** The invariant that the plan violates. */
  readonly invariant: string;
  /** It was written by a release whose nodes took other steps. */
  readonly isConverted?: true;
}

export function writePlanFile(file: string, content: PlanInFile): void {
  const text = `${JSON.stringify({ version: VERSION, ...content }, null, 2)}\n`;
  writeUserFile(file, text);
}

/** Throws a usage error if the file is not a plan, or was written by a newer version. */
export function readPlanFile(file: string): PlanInFile {
  const source = {
    name: file,
    code: 'MALFORMED_PLAN',
    hint: 'Create a simulation plan with: conclave sim shrink SEED --output FILE',
  };
  const content = parseJson(readUserFile(file, 'FILE_FAILED'), source);
  checkFormat('plan', file, content, 'usage');
  const converted = convertFirstReleasePlan(content);
  const { plan, bug, invariant } = checkShape(FILE, converted ?? content, source);
  return {
    plan,
    bug: bug === null ? null : findBug(bug).name,
    invariant,
    ...(converted === null ? {} : { isConverted: true }),
  };
}
