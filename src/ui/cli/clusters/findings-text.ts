/** The output of `doctor`. */

import type { Paint } from '../../../base/text/paint.js';
import type { Finding } from '../../../cluster/api/clusters.js';

export function formatFindings(findings: readonly Finding[], paint: Paint): string {
  if (findings.length === 0) return 'No problems found.\n';
  const lines = findings.map((finding) => {
    const mark = finding.fixed ? paint('green', 'fixed') : paint('yellow', 'found');
    return `${mark}  ${finding.kind}: ${finding.message}${formatRemedy(finding)}\n`;
  });
  const repairable = findings.some((finding) => !finding.fixed && finding.remedy !== null);
  return lines.join('') + (repairable ? '\nRepair what can be repaired safely: conclave doctor --fix\n' : '');
}

function formatRemedy({ command, remedy, fixed }: Finding): string {
  if (command !== undefined) return ` Run: ${command}`;
  if (remedy === null) return '';
  return fixed ? ` Done: ${remedy}.` : ` Repair: ${remedy}.`;
}
