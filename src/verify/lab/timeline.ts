/** The file that tells a run to a person: messages, faults and the nodes' stderr, in the order in which lab saw them. */
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { visible } from '../../base/text/printable.js';
import { BoundedFile } from './bounded-file.js';
import { RECORDING_BYTES_MAX } from './plan.js';
import type { LabEvent } from './reader/events.js';

export const TIMELINE_FILE = 'timeline.txt';

export class Timeline extends BoundedFile {
  constructor(folder: string) {
    super(join(folder, TIMELINE_FILE), RECORDING_BYTES_MAX);
  }

  addEvent(event: LabEvent): void {
    this.add(event.atMs, textOf(event));
  }

  addLogLine(atMs: number, node: string, line: string): void {
    this.add(atMs, `${node} stderr: ${stripVTControlCharacters(line).replaceAll('\t', '  ').trimEnd()}`);
  }

  private add(atMs: number, text: string): void {
    this.write(`${(atMs / 1000).toFixed(3).padStart(8)}s  ${visible(text).replaceAll('\n', ' ')}\n`);
  }
}

function textOf(event: LabEvent): string {
  if ('message' in event) {
    const { from, id, quote, to, type } = event.message;
    if (event.type === 'sent') return `${from} sends #${id} to ${to}: ${quote}`;
    return `${to} ${event.type === 'delivered' ? 'gets' : 'does not get'} #${id} from ${from}: ${type}`;
  }
  switch (event.type) {
    case 'began':
      return `--- ${event.test === undefined ? 'the run' : `test ${event.test}`} begins with ${event.nodes.join(', ')}`;
    case 'fault':
      return event.name === null ? '--- the fault ends' : `--- fault: ${event.name}`;
    case 'partitioned':
      return event.groups.length === 0
        ? '--- the network is whole again'
        : `--- cut off: ${event.groups.map((group) => group.join(', ')).join(' | ')}`;
    default:
      return `--- ${event.node} is ${event.type}`;
  }
}
