/** The report of a run, as JSON. */
import type { LabReport, ReportedFinding } from '../../../verify/lab/report.js';
import { explain } from './explanations.js';
import { reasonOf, retryCommand } from './test-texts.js';

export function reportToJson(report: LabReport): unknown {
  const { finding, plan, tests, verdict, ...rest } = report;
  const { nodes, seed } = plan;
  return {
    verdict,
    seed,
    nodes,
    finding: finding && { ...findingToJson(finding, nodes), retry: retryCommand(report) },
    ...rest,
    tests: tests.map((test) => ({ ...test, reason: reasonOf(test, plan) })),
  };
}

function findingToJson(finding: ReportedFinding, nodes: number): object {
  const { atMs, evidence, fault, kind, node, restarts, stderr } = finding;
  return {
    kind,
    node,
    atMs,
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
