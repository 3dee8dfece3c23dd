/**
 * Changes a copy of Redis's tests. Some expect the next command within a fraction of a second, but here each write waits for a disk on a
 * busy machine. Where possible, their commands go into a transaction, in which no time passes. All assertions stay as they are.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Tcl that runs the commands in one transaction, and returns their replies. */
const atOnce = (...commands: readonly string[]): string =>
  `[r multi; ${commands.map((command) => `r ${command}; `).join('')}r exec]`;

const UNTIL_BLOCKED = 'wait_for_blocked_clients_count 1 1000 10';
const SHORT_LIVED = ['key1', 'key2', 'key3'].map((key) => `psetex ${key} 1500 a`);

/** The file, consecutive lines (or the end of the first and the start of the last) without their indentation, and what replaces them. */
const EDITS: readonly (readonly [file: string, lines: readonly string[], replacement: string])[] = [
  // The unit runs its tests twice under the same names: as functions, which conclave does not have, and as scripts.
  ['scripting.tcl', ['is_eval {0 1}'], 'is_eval {1}'],
  [
    'expire.tcl',
    ['set v1 [r expire x 5]', 'set v2 [r ttl x]', 'set v3 [r expire x 10]', 'set v4 [r ttl x]'],
    `lassign ${atOnce('expire x 5', 'ttl x', 'expire x 10', 'ttl x')} v1 v2 v3 v4`,
  ],
  ['expire.tcl', ['r expire x 50', 'list [r ttl x]'], `list [lindex ${atOnce('expire x 50', 'ttl x')} end]`],
  [
    'expire.tcl',
    ['r setex x 1 somevalue', 'set ttl [r pttl x]'],
    `set ttl [lindex ${atOnce('setex x 1 somevalue', 'pttl x')} end]`,
  ],
  // On etcd, a transaction cannot count keys. So these live longer, and the wait for their end allows for that.
  [
    'expire.tcl',
    ['r psetex key1 500 a', 'r psetex key2 500 a', 'r psetex key3 500 a'],
    `set _ ${atOnce(...SHORT_LIVED)}`,
  ],
  [
    'expire.tcl',
    ['wait_for_condition 20 100 {', '[r dbsize] eq 0'],
    'wait_for_condition 30 100 {[r dbsize] eq 0',
  ],
  // The test is about a timeout with a fraction, which must not end before the next write.
  ['type/list.tcl', ['blist1 0.1', 'r rpush blist1 foo'], 'blist1 60.1; r rpush blist1 foo'],
  // A push and the pop that it causes are two steps here, so the transaction has to wait for the second one.
  [
    'type/list.tcl',
    ['r lpush srclist{t} element', '$watching_client exec'],
    'r lpush srclist{t} element; $blocked_client read; $watching_client exec',
  ],
  // A reader blocks only once it has read its key, which a write of another client may overtake.
  [
    'type/stream-cgroups.tcl',
    ['0 STREAMS mystream ">"', 'r '],
    `0 STREAMS mystream ">"; ${UNTIL_BLOCKED}; r `,
  ],
  [
    'type/stream-cgroups.tcl',
    ['0 STREAMS mystream "$"', 'r '],
    `0 STREAMS mystream "$"; ${UNTIL_BLOCKED}; r `,
  ],
];

/** `folder`: the copy of `tests/unit`. */
export function editUnits(folder: string): void {
  for (const [name, lines, replacement] of EDITS) {
    const file = join(folder, name);
    const pattern = new RegExp(lines.map((line) => line.replace(/[[\]{}.$]/g, '\\$&')).join('\\s+'), 'g');
    writeFileSync(file, readFileSync(file, 'latin1').replace(pattern, replacement), 'latin1');
  }
}
