/** The result of a torture run as JSON: `result.json`, and the output of `--json`. Described in docs/internals/torture.md. */

import { replyToJson } from '../../../base/text/reply-text.js';
import type { Mode } from '../../../cluster/api/status.js';
import { figuresOf } from '../../../verify/torture/figures.js';
import { type Finding, modeIn, type TortureRun, zonesIn } from '../../../verify/torture/run.js';
import { violationToJson } from '../check/verdict-json.js';

interface FindingJson {
  readonly type: Finding['type'];
  readonly [detail: string]: unknown;
}

export interface RunJson
  extends Pick<
    TortureRun,
    | 'verdict'
    | 'reason'
    | 'engine'
    | 'nodes'
    | 'sharding'
    | 'zones'
    | 'zoneDelay'
    | keyof Mode
    | 'seed'
    | 'startedAt'
    | 'healedMs'
    | 'endedMs'
    | 'leaders'
  > {
  readonly findings: readonly FindingJson[];
  readonly figures: unknown;
}

export function runToJson(run: TortureRun): RunJson {
  const { endedMs, engine, findings, healedMs, leaders, nodes, reason, seed, startedAt, verdict } = run;
  return {
    verdict,
    reason,
    findings: findings.map(findingToJson),
    engine,
    nodes,
    sharding: run.sharding,
    ...modeIn(run),
    ...zonesIn(run),
    seed,
    startedAt,
    healedMs,
    endedMs,
    figures: figuresOf(run),
    leaders,
  };
}

function findingToJson(finding: Finding): FindingJson {
  switch (finding.type) {
    case 'not linearizable':
      return { type: finding.type, violation: violationToJson(finding.violation) };
    case 'wrong final value':
      return { ...finding, key: replyToJson(finding.key) };
    default:
      return finding;
  }
}
