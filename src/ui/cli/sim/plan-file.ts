/** Plan files: `sim shrink --output` writes them and `sim replay --plan` reads them. */

import * as v from 'valibot';
import { parseJson } from '../../../base/input/json-file.js';
import { checkShape, fields } from '../../../base/input/schema.js';
import { readUserFile } from '../../../base/input/user-file.js';
import { checkFormat } from '../../../contracts/versions/file-format.js';
import { FORMATS } from '../../../contracts/versions/formats.js';
import type { Plan } from '../../../verify/sim/plan.js';
import { findBug } from './find-bug.js';
import { planSchema } from './plan-schema.js';

const VERSION = FORMATS.plan.version;
const OWN_STREAMS_VERSION = 7;
const RECEIPTS_VERSION = 11;
const EVEN_PLACEMENT_VERSION = 12;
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
  const converted = convertFirstReleasePlan(content);
  const { version, plan, bug, invariant } = checkShape(FILE, converted ?? content, source);
  return {
    plan: {
      ...plan,
      ...(version < OWN_STREAMS_VERSION && { sharesStreams: true }),
      ...(version < RECEIPTS_VERSION && { lacksReceipts: true }),
      ...(version < EVEN_PLACEMENT_VERSION && plan.sharding && { lacksEvenPlacement: true }),
    },
    bug: bug === null ? null : findBug(bug).name,
    invariant,
    ...(converted === null ? {} : { isConverted: true }),
  };
}

type Fields = Readonly<Record<string, unknown>>;

/** By engine and former name. */
const RENAMED_INVARIANTS: Readonly<Record<string, string>> = {
  'raft acknowledged is durable': 'acknowledged entries are durable',
  'raft commit index and term never go back': 'commit index and term never decrease',
  'raft committed is kept': 'committed entries are kept',
  'raft committed is on a quorum': 'committed entries are on a majority',
  'paxos acknowledged is durable': 'accepted values are durable',
  'paxos chosen stays chosen': 'chosen values stay chosen',
  'paxos promises never go back': 'promises are kept',
};

/**
 * The plan files of release 2cb29b9 say version 1 like later ones, but have no `founders`. Returns the content as it is written today,
 * still unchecked; null if it is not from that release.
 */
function convertFirstReleasePlan(content: unknown): Fields | null {
  const file: Fields = Object(content);
  const plan: Fields = Object(file.plan);
  const { cachedMax, ...paxos }: Fields = Object(plan.paxos);
  if ('founders' in plan || typeof cachedMax !== 'number' || !Array.isArray(plan.nodes)) return null;
  return {
    ...file,
    plan: { ...plan, founders: plan.nodes.length, paxos: { ...paxos, preparesAhead: cachedMax > 0 } },
    invariant: RENAMED_INVARIANTS[`${plan.engine} ${file.invariant}`] ?? file.invariant,
  };
}
