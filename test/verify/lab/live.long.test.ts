/** Runs of real processes: a beginner's mistakes, and a run that is driven by hand. */
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, test, vi } from 'vitest';
import { Progress } from '../../../src/base/system/progress.js';
import { formatReport } from '../../../src/ui/cli/lab/report-text.js';
import { openWorkbench, runLab } from '../../../src/ui/cli/lab/run-lab.js';
import { INIT_MS, type LabPlan, STALL_MS } from '../../../src/verify/lab/plan.js';
import type { LabEvent } from '../../../src/verify/lab/reader/events.js';
import { hasProgram } from '../../process/cluster.js';

const folder = mkdtempSync(join(tmpdir(), 'conclave-test-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const PLAN = {
  nodes: 3,
  fields: {},
  seed: 1,
  faults: [],
  durationMs: 1000,
  initMs: INIT_MS,
  stallMs: STALL_MS,
};
const SHORT_INIT = { initMs: 3000 };

/** Python in which `send` and `reply` are defined, and `init` is the first message. */
const python = (code: string): string[] => [
  'python3',
  '-c',
  `import json, sys
init = json.loads(sys.stdin.readline())
def send(dest, body, **how): print(json.dumps({"src": init["dest"], "dest": dest, "body": body}), **{"flush": True, **how})
def reply(request, body, **how): send(request["src"], {**body, "in_reply_to": request["body"]["msg_id"]}, **how)
${code}
sys.stdin.read()`,
];
const INIT_OK = 'reply(init, {"type": "init_ok"})';

async function openRun(plan: Partial<LabPlan>, onTestFinished: (end: () => Promise<void>) => void) {
  const bench = await openWorkbench({ ...PLAN, command: [], ...plan }, folder);
  onTestFinished(() => bench.close());
  return { bench, run: await bench.freshRun() };
}

/** The report at 80 columns without the path and the command at its end, and all of it on one line. */
async function reportOf(
  command: readonly string[],
  plan: Partial<LabPlan> = {},
): Promise<{ lines: string[]; text: string }> {
  const report = await runLab(
    { ...PLAN, command, ...plan },
    folder,
    new Progress(null),
    new AbortController().signal,
  );
  const text = formatReport(report, { width: 80, isUnicode: false, paint: (_, plain) => plain });
  return {
    lines: text.slice(0, text.indexOf('Messages and logs:')).split('\n'),
    text: text.replace(/\s+/g, ' '),
  };
}

describe.runIf(hasProgram('python3'))('nodes in Python (needs python3)', () => {
  test.concurrent.for<[string, string[], RegExp, Partial<LabPlan>?]>([
    [
      'silence',
      ['sleep', '60'],
      /starts failed.*sent no init_ok within 3 s.*Read a line from stdin/,
      SHORT_INIT,
    ],
    ['a buffer', ['sed', 's/.*/{}/'], /sent no init_ok.*waiting in a buffer/, SHORT_INIT],
    [
      'a missing line break',
      ['sh', '-c', 'printf {}; sleep 60'],
      /sent no init_ok.*no line break/,
      SHORT_INIT,
    ],
    [
      'debug output',
      python('print("got \\x1b]0;it", flush=True)'),
      /not one JSON object: got .*everything else to stderr/,
    ],
    [
      'a message without a body',
      python('print(json.dumps({"type": "init_ok"}), flush=True)'),
      /without a valid "body"/,
    ],
    [
      'an endless line',
      python('print("x" * 5_000_000, end="", flush=True)'),
      /more than 4 MiB without a line break/,
    ],
    ['a crash', python(`${INIT_OK}\n{}["term"]`), /exited with code 1.*on stderr:.*KeyError: 'term'/],
    [
      'a reply to nobody',
      python('send(init["src"], {"type": "init_ok"})'),
      /names none of its requests.*Copy the msg_id/,
    ],
    [
      'the skeleton',
      ['python3', 'examples/lab/skeleton.py'],
      /starts passed passed: init 2. elects a leader failed.*The nodes sent nothing/,
      { stallMs: 1000 },
    ],
    [
      'a leader that never answers',
      python(
        `if init["dest"] == "n0": send("n1", {"type": "append_entries", "term": 1, "entries": []})\n${INIT_OK}`,
      ),
      /serves clients failed.*No write succeeded within 1 s.*answers the client with write_ok/,
      { stallMs: 1000 },
    ],
    [
      'a program that is no Raft, and has a copy on each node',
      python(`${INIT_OK}
send("n0", {"type": "hello"})
value = None
for request in map(json.loads, sys.stdin):
    body = request["body"]
    if body["type"] == "hello": continue
    value = body.get("value", body.get("to", value))
    reply(request, {"type": body["type"] + "_ok", "value": value})`),
      /elects a leader skipped.*Clients see one copy.*clients n\d.*read_ok null.*conclave play stale-read/,
    ],
    [
      'a program that is no Raft, and has one copy',
      python(`${INIT_OK}
values = {}
for request in map(json.loads, sys.stdin):
    body, key = request["body"], request["body"]["key"]
    if init["dest"] != "n0" or body.get("from", values.get(key)) != values.get(key):
        reply(request, {"type": "error", "code": 11})
        continue
    values[key] = body.get("value", body.get("to", values.get(key)))
    reply(request, {"type": body["type"] + "_ok", "value": values[key]})`),
      /n0 acknowledged a write although no node had ever sent a message to another/,
    ],
  ])('the report explains %s', async ([, command, pattern, plan], { expect }) => {
    const { lines, text } = await reportOf(command, plan);
    expect(text).toMatch(pattern);
    expect(lines.filter((line) => line.length > 80 || line.includes('\u001b'))).toEqual([]);
  });

  // It would keep the other runs in this process from their messages.
  test('the report explains a flood', async ({ expect }) => {
    const { text } = await reportOf(
      python(`${INIT_OK}\nwhile init["dest"] == "n0": send("n0", {"type": "x"}, flush=False)`),
    );
    expect(text).toContain('n0 sent more than 10,000 messages');
  });

  test('a node may send more at once when its log has grown', async ({ expect, onTestFinished }) => {
    const command = python(`${INIT_OK}
for count, line in enumerate(sys.stdin, 1):
    if count == 200:
        for _ in range(10_100): send("c0", {"type": "write_ok", "in_reply_to": 2}, flush=False)
    reply(json.loads(line), {"type": "write_ok"})`);
    const { run } = await openRun({ command }, onTestFinished);
    // Without idle time, all messages count together on any machine.
    const usage = vi
      .spyOn(performance, 'eventLoopUtilization')
      .mockReturnValue({ idle: 0, active: 1, utilization: 1 });
    onTestFinished(() => usage.mockRestore());
    await run.start('n0');
    for (let count = 1; count <= 200; count += 1)
      expect(await run.write('n0', 1, 1, 20_000)).toMatchObject({ type: 'write_ok' });
    expect(run.finding).toBeNull();
  });

  test('usual traffic is no flood although the dashboard leaves no idle time', async ({
    expect,
    onTestFinished,
  }) => {
    const command = python(`${INIT_OK}
for line in sys.stdin:
    for _ in range(5100): send("n1", {"type": "x"}, flush=False)
    reply(json.loads(line), {"type": "write_ok"})`);
    const { run } = await openRun({ command, isInteractive: true }, onTestFinished);
    const usage = vi
      .spyOn(performance, 'eventLoopUtilization')
      .mockReturnValue({ idle: 0, active: 1, utilization: 1 });
    onTestFinished(() => usage.mockRestore());
    await run.start('n0');
    for (const nowMs of [100_000, 110_000]) {
      vi.spyOn(run, 'nowMs', 'get').mockReturnValue(nowMs);
      expect(await run.write('n0', 1, 1, 20_000)).toMatchObject({ type: 'write_ok' });
    }
    expect(run.finding).toBeNull();
  });

  const SEND = 'reply(request, {"type": "write_ok"})';
  const APPEND = 'os.write(file, b" new")';
  const RENAME = 'open("draft", "w").write("old new"); os.replace("draft", "state")';
  test.runIf(existsSync('/proc')).concurrent.for([
    ['appends after its message', `${SEND}; ${APPEND}`, 'old'],
    ['renames after its message', `${SEND}; ${RENAME}`, 'old'],
    ['appends before its message', `${APPEND}; ${SEND}`, 'old new'],
    ['renames between two messages', `${SEND}; ${RENAME}; ${SEND}`, 'old new'],
    ['appends before and after its message', `${APPEND}; ${SEND}; ${APPEND}`, 'old new new'],
    ['sends nothing', APPEND, 'old new'],
    ['writes to mapped memory before its message', `mapped[:] = b"OLD"; ${SEND}; ${APPEND}`, 'OLD new'],
    ['writes to a new folder', `os.mkdir("more"); ${SEND}; ${APPEND}`, 'old new'],
  ])(
    'a kill leaves the right data of a node that %s',
    async ([, code = '', left], { expect, onTestFinished }) => {
      const command = python(`import mmap, os
os.chdir(os.environ["CONCLAVE_LAB_FOLDER"])
file = os.open("state", os.O_RDWR | os.O_CREAT)
os.write(file, b"old")
${code.includes('mapped') ? 'mapped = mmap.mmap(file, 3)' : ''}
${INIT_OK}
print("ready", file=sys.stderr)
request = json.loads(sys.stdin.readline())
${code}
print("done", file=sys.stderr)`);
      const { bench, run } = await openRun(
        { command: ['sh', '-c', '"$@"; true', 'launcher', ...command] },
        onTestFinished,
      );
      const log = () => run.processes.logUntil('n0', Number.POSITIVE_INFINITY);
      await run.start('n0');
      await expect.poll(log).toContain('ready');
      run.processes.watchWrites('n0');
      void run.write('n0', 1, 1, 20_000);
      await expect.poll(log).toContain('done');
      run.kill('n0');
      await run.processes.ready('n0');
      expect(readFileSync(join(bench.folder, 'n0', 'state'), 'utf8')).toBe(left);
      await bench.freshRun();
      expect(readdirSync(join(bench.folder, 'n0'))).toEqual([]);
    },
  );

  test('a run can be driven by hand, and tells what happens', async ({ expect, onTestFinished }) => {
    const { bench, run } = await openRun({ command: ['python3', 'examples/lab/raft.py'] }, onTestFinished);
    const events: LabEvent[] = [];
    run.subscribe((event) => events.push(event));
    const startAll = () => Promise.all(run.nodes.map((node) => run.start(node)));
    await startAll();
    await expect.poll(() => run.write('n0', 7, 42, 1000)).toMatchObject({ type: 'write_ok' });
    run.partition(['n0']);
    run.pause('n1');
    expect(await run.read('n2', 7, 300)).not.toMatchObject({ type: 'read_ok' });
    run.resume('n1');
    run.heal();
    for (const node of run.nodes) run.kill(node);
    await startAll();
    await expect.poll(() => run.read('n2', 7, 1000)).toMatchObject({ type: 'read_ok', value: 42 });
    run.checkHistory();
    expect(run.finding).toBeNull();
    await expect
      .poll(() => readFileSync(join(bench.folder, 'timeline.txt'), 'utf8'))
      .toMatch(/stderr: .*--- cut off: n0.*--- n1 is paused/s);
    const seen = events.map((event) =>
      'message' in event ? `${event.type} ${event.message.reading.kind}` : event.type,
    );
    expect(seen).toEqual(
      expect.arrayContaining([
        'started',
        'sent requestVote',
        'delivered append',
        'partitioned',
        'paused',
        'resumed',
        'ended',
      ]),
    );
  });
});
