/** The report of a run, as JSON. */
import type { LabReport, ReportedFinding } from '../../../verify/lab/report.js';
import { explain } from './explanations.js';

export function reportToJson({ finding, plan, verdict, ...rest }: LabReport): unknown {
  const { nodes, seed } = plan;
  return { verdict, seed, nodes, finding: finding && findingToJson(finding, nodes), ...rest };
}

function findingToJson(finding: ReportedFinding, nodes: number): unknown {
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
