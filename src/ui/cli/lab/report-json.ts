/** The report of a run, as JSON. */

import type { LabReport } from '../../../verify/lab/report.js';
import type { ReportedFinding } from '../../../verify/lab/reported-finding.js';
import { countsOf } from '../../../verify/lab/scores.js';
import { explain } from './explanations.js';
import { reasonOf, retryCommand } from './test-texts.js';

export function reportToJson(report: LabReport): unknown {
  const { finding, plan, tests, verdict, ...rest } = report;
  const { nodes, seed } = plan;
  const results = tests.map((test) => ({
    ...test,
    reason: reasonOf(test, plan),
    finding: test.finding && { ...findingToJson(test.finding, nodes), retry: retryCommand(test, plan) },
  }));
  const retry = results.find(({ name }) => name === finding?.test)?.finding?.retry ?? null;
  return {
    verdict,
    seed,
    nodes,
    counts: countsOf(tests),
    finding: finding && { ...findingToJson(finding, nodes), retry },
    ...rest,
    stages: rest.stages.map((stage) => ({
      ...stage,
      counts: countsOf(tests.filter((test) => test.stage === stage.name)),
    })),
    tests: results,
  };
}

function findingToJson(finding: ReportedFinding, nodes: number): object {
  const { atMs, evidence, fault, kind, node, restarts, stderr, test, witness } = finding;
  return {
    kind,
    node,
    witness,
    atMs,
    test,
    fault,
    ...explain(finding, nodes),
    restarted: restarts.map((restart) => restart.node),
    // The id leads to the whole message in the recording.
    evidence: evidence.map(({ atMs: eventMs, message: { from, id, quote, to, type }, type: event }) => ({
      atMs: eventMs,
      event,
      id,
      from,
      to,
      type,
      quote,
    })),
    stderr,
  };
}
