/** Plan files: `sim shrink --output` writes them and `sim replay --plan` reads them. */
import type { Plan } from '../../sim/plan.js';
import { checkFormat } from '../../terminal/input/file-format.js';
import { readUserFile, writeUserFile } from '../../terminal/input/user-file.js';
import { type UserError, usageError } from '../../terminal/user-error.js';
import { FORMATS } from '../../versions/formats.js';
import { findBug } from './find-bug.js';
import { convertFirstReleasePlan } from './first-release-plan.js';
import { isPlan } from './is-plan.js';

const VERSION = FORMATS.plan.version;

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
  const text = readUserFile(file, 'FILE_FAILED');
  const content = parseFile(file, text);
  checkFormat('plan', file, content, 'usage');
  const converted = convertFirstReleasePlan(content);
  const { version, plan, bug, invariant } = converted ?? content;
  const isWhole = version === VERSION && typeof invariant === 'string' && isPlan(plan);
  if (!isWhole || (bug !== null && typeof bug !== 'string')) throw malformed(file);
  return {
    plan,
    bug: bug === null ? null : findBug(bug).name,
    invariant,
    ...(converted === null ? {} : { isConverted: true }),
  };
}

function parseFile(file: string, text: string): Record<string, unknown> {
  try {
    const content: unknown = JSON.parse(text);
    if (typeof content === 'object' && content !== null) return { ...content };
  } catch {
    // Reported below, like any other invalid content.
  }
  throw malformed(file);
}

function malformed(file: string): UserError {
  return usageError(
    'MALFORMED_PLAN',
    `${file} is not a simulation plan.`,
    'Create one with: conclave sim shrink SEED --output FILE',
  );
}
