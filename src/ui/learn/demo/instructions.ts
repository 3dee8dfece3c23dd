/** The lines that the stories run or suggest, and the advice for a cluster that needs repair. */
import type { BinaryString } from '../../../base/resp/reply.js';
import { toText } from '../../../base/text/binary-text.js';
import { quote, quoteBytes } from '../../../base/text/printable.js';
import { type ClusterState, faultsOf, isDown } from '../../dashboard/model/cluster-state.js';

export const KEY = 'user:1001';
export const VALUE = 'kim';
export const putLine = (key: string): string => `put ${key} ${VALUE}`;
export const PUT_LINE = putLine(KEY);

/** What the viewer should do, or wait for. */
export interface Instruction {
  readonly next: string;
  /** The line that does it at the prompt. */
  readonly line?: string;
}

/** The prompt reads the line back as this very key, whatever bytes it has. */
export function lineFor(command: 'get' | 'put', key: BinaryString): string {
  if (/^\w[\w:./-]*$/.test(key)) return `${command} ${key}`;
  const text = toText(key);
  return `${command} ${key.startsWith('-') ? '-- ' : ''}${text === null ? quoteBytes(key) : quote(text)}`;
}

export function inShell(line: string, cluster: string): string {
  return `In another shell: conclave ${line} -c ${cluster}`;
}

/** Null if nothing is broken. A node that is down comes last, because the tours ask for one to be killed. */
export function remedyFor({ nodes }: ClusterState): Instruction | null {
  if (nodes.some((node) => faultsOf(node).length > 0))
    return { next: 'A fault is in force. Heal it.', line: 'fault heal' };
  const paused = nodes.find(({ process }) => process === 'paused');
  if (paused !== undefined)
    return { next: `${paused.id} is paused. Resume it.`, line: `resume ${paused.id}` };
  const down = nodes.find(isDown);
  return down === undefined ? null : { next: `Start ${down.id} again first.`, line: `start ${down.id}` };
}
