/** Says in one line what was wrong. */

import { toPrintable } from '../../../base/text/printable.js';
import { formatReply } from '../../../base/text/reply-text.js';
import { clipped, formatCommand, formatKeys } from '../../check/operation-text.js';
import type { LastOperation } from '../../check/possible-states.js';
import type { Violation } from '../../check/verdict.js';
import type { Finding } from '../run.js';

/** Of each part. */
const WIDTH_MAX = 40;
const EXPECTED_MAX = 3;

/** `last`: what the last operation of a violation should have found, if that is known. */
export function incidentTitle(finding: Finding, last: LastOperation | null): string {
  switch (finding.type) {
    case 'not linearizable':
      return titleOfViolation(finding.violation, last);
    case 'wrong final value':
      return `Key ${clipped(toPrintable(finding.key))} has the wrong final value`;
    case 'wrong message':
      return 'A subscriber received a wrong message';
    case 'wrong order':
      return 'The writes of a connection lost their order';
    case 'token not growing':
      return `The tokens of lock ${clipped(toPrintable(finding.lock))} did not grow`;
    case 'two holders':
      return `Lock ${clipped(toPrintable(finding.lock))} had two holders`;
    case 'write not fenced':
      return `A former holder of lock ${clipped(toPrintable(finding.lock))} could write`;
    case 'wrong change':
      return 'A watcher did not get every change once and in order';
    case 'replicas differ':
      return 'The replicas are not equal';
    case 'no recovery':
      return 'The cluster did not recover after the last fault';
    case 'two leaders':
      return `Term ${finding.term}${finding.shard === undefined ? '' : ` of shard ${finding.shard}`} had two leaders`;
    case 'request failed':
      return `Node ${finding.node} failed a request although it had a majority`;
    case 'reply lost':
      return `Node ${finding.node} stopped without answering a write that took effect`;
    case 'node lost':
      return `Node ${finding.node} was lost`;
  }
}

function titleOfViolation({ keys }: Violation, last: LastOperation | null): string {
  if (last === null) return `No order explains the responses on ${formatKeys(keys)}`;
  const { command, response } = last.operation;
  const expected = expectedText(last);
  const returned = `${formatCommand(command, WIDTH_MAX)} returned ${clipped(formatReply(response), WIDTH_MAX)}`;
  return expected === null ? `${returned}, which cannot be right` : `${returned} instead of ${expected}`;
}

/** The right responses, such as `v1 or v2`; null if there were many. */
export function expectedText({ states }: LastOperation): string | null {
  const expected = new Set(states.map((state) => clipped(formatReply(state.expected), WIDTH_MAX)));
  return expected.size > EXPECTED_MAX ? null : [...expected].join(' or ');
}
