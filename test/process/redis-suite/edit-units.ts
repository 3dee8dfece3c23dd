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
export type Edit = readonly [file: string, lines: readonly string[], replacement: string];

/** The start of the name of each test that an adaptation has changed. */
export const ADAPTED = 'adapted: ';
export const AS_FUNCTION = 'It runs as a function';

const IF_HUGE_VALUES = 'if {[lindex [r config get proto-max-bulk-len] 1] == 10000000000}';
const IGNORE = 'send_data_packet $::test_server_fd ignore';
/** A line that starts a test, up to the quote or brace before its name. The expression is valid in Tcl as well. */
export const TEST_START = '^[ \\t]*test [\\x7b"]?';

/** These make the suite print a line for each test that it leaves out. */
const FOR_COUNTING: readonly Edit[] = [
  // The suite prints only one line for a block that it drops, however many tests are in it.
  [
    'support/server.tcl',
    [`${IGNORE} $err`],
    `foreach _ [regexp -all -inline -line {${TEST_START}} $code] {${IGNORE} $err}`,
  ],
  // These conditions hide tests that are left out anyway, by their tag or in denied/.
  ['unit/type/list.tcl', [IF_HUGE_VALUES], 'if {1}'],
  ['unit/type/set.tcl', [IF_HUGE_VALUES], 'if {1}'],
  ['unit/type/string.tcl', ['if {[string match {*jemalloc*} [s mem_allocator]]}'], 'if {1}'],
  // The data of the slow tests is written outside them, so it would take its time even if they are skipped.
  [
    'unit/sort.tcl',
    ['set result [create_random_dataset $num $cmd]'],
    'if {$num == 10000 && "slow" in $::denytags} {set num 1}; set result [create_random_dataset $num $cmd]',
  ],
  // The unit runs its tests twice under the same names: as functions, which conclave does not have, and as scripts.
  [
    'unit/scripting.tcl',
    ['foreach is_eval {0 1} {'],
    `rename test run_test
    proc test {name args} {${IGNORE} "$name: ${AS_FUNCTION}"}
    foreach is_eval {0 1} {
      if {$is_eval} {rename test {}; rename run_test test}`,
  ],
];

/** An adaptation must leave the subject of its test alone. A test that passes only without its subject belongs in denied/. */
const ADAPTATIONS: readonly Edit[] = [
  [
    'unit/expire.tcl',
    ['set v1 [r expire x 5]', 'set v2 [r ttl x]', 'set v3 [r expire x 10]', 'set v4 [r ttl x]'],
    `lassign ${atOnce('expire x 5', 'ttl x', 'expire x 10', 'ttl x')} v1 v2 v3 v4`,
  ],
  [
    'unit/expire.tcl',
    ['r expire x 50', 'list [r ttl x]'],
    `list [lindex ${atOnce('expire x 50', 'ttl x')} end]`,
  ],
  [
    'unit/expire.tcl',
    ['r setex x 1 somevalue', 'set ttl [r pttl x]'],
    `set ttl [lindex ${atOnce('setex x 1 somevalue', 'pttl x')} end]`,
  ],
  // On etcd, a transaction cannot count keys. So these live a second longer, and so does the wait for their end.
  [
    'unit/expire.tcl',
    ['r psetex key1 500 a', 'r psetex key2 500 a', 'r psetex key3 500 a'],
    `set _ ${atOnce(...SHORT_LIVED)}`,
  ],
  [
    'unit/expire.tcl',
    ['wait_for_condition 20 100 {', '[r dbsize] eq 0'],
    'wait_for_condition 30 100 {[r dbsize] eq 0',
  ],
  // The test is about a timeout with a fraction, which must not end before the next write.
  ['unit/type/list.tcl', ['blist1 0.1', 'r rpush blist1 foo'], 'blist1 60.1; r rpush blist1 foo'],
  // A reader blocks only once it has read its key, which a write of another client may overtake.
  [
    'unit/type/stream-cgroups.tcl',
    ['0 STREAMS mystream ">"', 'r '],
    `0 STREAMS mystream ">"; ${UNTIL_BLOCKED}; r `,
  ],
  [
    'unit/type/stream-cgroups.tcl',
    ['0 STREAMS mystream "$"', 'r '],
    `0 STREAMS mystream "$"; ${UNTIL_BLOCKED}; r `,
  ],
];

/** `folder`: the copy of `tests`. */
export function editUnits(folder: string): void {
  for (const edit of [...FOR_COUNTING, ...ADAPTATIONS]) {
    const file = join(folder, edit[0]);
    const text = readFileSync(file, 'latin1');
    writeFileSync(file, ADAPTATIONS.includes(edit) ? adapted(text, edit) : edited(text, edit), 'latin1');
  }
}

/** Like `edited`, and marks the names of the tests that it changes. */
export function adapted(text: string, edit: Edit): string {
  const testStart = new RegExp(`(${TEST_START})(?:${ADAPTED})?`, 'm');
  const tests = text.split(new RegExp(`(?=${TEST_START})`, 'm'));
  const marked = tests.map((test) =>
    patternOf(edit).test(test) ? test.replace(testStart, `$1${ADAPTED}`) : test,
  );
  return edited(marked.join(''), edit);
}

/** Applies the edit wherever it matches. Throws if that is nowhere. */
function edited(text: string, edit: Edit): string {
  const [file, lines, replacement] = edit;
  if (!patternOf(edit).test(text)) throw new Error(`An edit matches nothing in ${file}: ${lines.join('; ')}`);
  return text.replace(patternOf(edit), () => replacement);
}

function patternOf([, lines]: Edit): RegExp {
  return new RegExp(lines.map((line) => line.replace(/[[\]{}().$*+?^|\\]/g, '\\$&')).join('\\s+'), 'g');
}
