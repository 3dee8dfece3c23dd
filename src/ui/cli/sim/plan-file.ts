/** Plan files: `sim shrink --output` writes them and `sim replay --plan` reads them. */

import * as v from 'valibot';
import { parseJson } from '../../../base/input/json-file.js';
import { checkShape, fields } from '../../../base/input/schema.js';
import { readUserFile } from '../../../base/input/user-file.js';
import { checkZones } from '../../../cluster/api/zones.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { Plan } from '../../../verify/sim/plan.js';
import { findBug } from './find-bug.js';
import { migratePlanFile } from './migrations/earlier-plans.js';
import { planSchema } from './plan-schema.js';

const VERSION = FORMATS.plan.version;
const FILE = fields({
  version: v.picklist(Array.from({ length: VERSION }, (_, at) => at + 1)),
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

export function planFileText(content: PlanInFile): string {
  return `${JSON.stringify({ version: VERSION, ...content }, null, 2)}\n`;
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
  const { current, isConverted } = migratePlanFile(content);
  const { plan, bug, invariant } = checkShape(FILE, current, source);
  checkZones(plan);
  return {
    plan,
    bug: bug === null ? null : findBug(bug).name,
    invariant,
    ...(isConverted && { isConverted }),
  };
}
