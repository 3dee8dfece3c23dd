/** Marks the points between the steps of an operation, so that a test can kill the command at each of them. */
import { channel } from 'node:diagnostics_channel';

const steps = channel('conclave:step');

export function markStep(): void {
  steps.publish(null);
}
