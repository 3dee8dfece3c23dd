/**
 * Describes steps as sentences, for the events before a violation; null for steps that only carry messages.
 */
import { describeEvent } from '../../../contracts/trace/describe-event.js';
import type { Step } from '../driver/steps.js';
import { answerText, commandText } from './command-text.js';
import { faultClause } from './fault-text.js';

/** Has no time and no full stop. */
export function stepSentence(step: Step, nodes: readonly string[]): string | null {
  switch (step.type) {
    case 'event':
      return describeEvent({ ...step.event, node: step.node, time: step.timeMs, sequence: 0 });
    case 'process':
      return `${step.node} ${processPredicate(step)}`;
    case 'fault':
      return `fault ${step.phase}: ${faultClause(step.fault, nodes, step.struck)}`;
    case 'invoked':
      return `${step.client} sent ${commandText(step.command)} to ${step.node}`;
    case 'completed':
      return `${step.client} received for ${commandText(step.command)}: ${answerText(step.reply)}`;
    default:
      return null;
  }
}

export function violationText({ violation }: Extract<Step, { type: 'violated' }>): string {
  return `VIOLATED: ${violation.invariant}: ${violation.message}`;
}

export function processPredicate({ change, why }: { change: keyof typeof PREDICATES; why: string }): string {
  return why === '' ? PREDICATES[change] : `${PREDICATES[change]}: ${why}`;
}

const PREDICATES = {
  started: 'started',
  stopped: 'has stopped',
  killed: 'was killed',
  'lost power': 'lost power',
  damaged: 'lost data',
  paused: 'was paused',
  resumed: 'was resumed',
  failed: 'failed',
} as const;
