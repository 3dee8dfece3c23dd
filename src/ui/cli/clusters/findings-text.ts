/** The output of `doctor`, and its notes, which `dev` and `attach` print too. */

import { listed } from '../../../base/text/count.js';
import type { Paint } from '../../../base/text/paint.js';
import { wrapWords } from '../../../base/text/text-width.js';
import type { Advice, Finding, SlowSyncs } from '../../../cluster/api/clusters.js';
import { PROJECT_FILE } from '../../../cluster/api/settings.js';

export function formatFindings(findings: readonly Finding[], paint: Paint): string {
  if (findings.length === 0) return 'No problems found.\n';
  const lines = findings.map((finding) => {
    const mark = finding.fixed ? paint('green', 'fixed') : paint('yellow', 'found');
    return `${mark}  ${finding.kind}: ${finding.message}${formatRemedy(finding)}\n`;
  });
  const repairable = findings.some((finding) => !finding.fixed && finding.remedy !== null);
  return lines.join('') + (repairable ? '\nRepair what can be repaired safely: conclave doctor --fix\n' : '');
}

/** Empty if no cluster has slow syncs. */
export function formatSlowSyncs(slow: readonly SlowSyncs[]): string {
  if (slow.length === 0) return '';
  const clusters = listed(slow.map(({ cluster }) => `"${cluster}"`));
  const syncMs = Math.min(...slow.map((one) => one.syncMs));
  return `Note: each write to ${clusters} waits about ${syncMs} ms for the disk to sync. To sync in the background, set "sync": false in ${PROJECT_FILE}, or add --no-sync at the next start. A power failure can then lose about the last second.\n`;
}

export function formatAdvice(advice: readonly Advice[], width = Number.POSITIVE_INFINITY): string {
  const text = advice.map(({ message }) => `\nNote: ${message}\n`).join('');
  return text.replaceAll(/^Note: .*/gm, (line) => wrapWords(line, width).join('\n'));
}

function formatRemedy({ command, remedy, fixed }: Finding): string {
  if (command !== undefined) return ` Run: ${command}`;
  if (remedy === null) return '';
  return fixed ? ` Done: ${remedy}.` : ` Repair: ${remedy}.`;
}
