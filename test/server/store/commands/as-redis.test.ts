/**
 * Compares replies with those of Redis 7.0.15, and of 8.8.0 for later commands and REFCOUNT, byte by byte, in both versions of the protocol.
 * Each line of a table has a request, the reply in RESP2, and the reply in RESP3 if it differs. Each group starts with
 * an empty machine. Times are absolute and far in the future, so the replies do not depend on the clock.
 */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { bytesOf, type ProtocolVersion, ReplyWriter } from '../../../../src/base/resp/reply-writer.js';
import { Machine } from '../machine.js';

type Step = [request: string[], resp2: string, resp3?: string];

const groups = new Map<string, Step[]>();
let steps: Step[] = [];
const table = ['7.0.15', '8.8.0']
  .map((version) => readFileSync(new URL(`./redis-${version}.ndjson`, import.meta.url), 'utf8'))
  .join('');
for (const line of table.trimEnd().split('\n')) {
  const parsed: Step | { group: string } = JSON.parse(line);
  if (Array.isArray(parsed)) steps.push(parsed);
  else {
    steps = [];
    groups.set(parsed.group, steps);
  }
}

for (const [name, group] of groups) {
  it.each([2, 3] as const)(`${name} answers like Redis in RESP%i`, (protocol) => {
    const machine = new Machine();
    for (const [request, resp2, resp3 = resp2] of group) {
      const answered = encoded(machine, request, protocol);
      const expected = protocol === 2 ? resp2 : resp3;
      expect([request, inAnyOrder(request, answered)]).toEqual([request, inAnyOrder(request, expected)]);
    }
  });
}

function encoded(machine: Machine, request: string[], protocol: ProtocolVersion): string {
  const writer = new ReplyWriter();
  writer.write(machine.call(...request), protocol);
  return bytesOf(writer.take()).toString('latin1');
}

/** The order of KEYS is not defined. */
function inAnyOrder([name]: string[], reply: string): string {
  return name === 'KEYS' ? reply.split('\r\n').sort().join('\r\n') : reply;
}
