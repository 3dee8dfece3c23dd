/** The dashboard in a real terminal, on a real cluster: its display, its keys, and the terminal afterwards. */
import { execFileSync } from 'node:child_process';
import { connect } from 'node:net';
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from 'vitest';
import { requireClusterRecord } from '../../src/cluster/local/registry/cluster-record.js';
import { ctrl, PseudoTerminal, type TerminalOptions } from '../ui/terminal/pseudo-terminal.js';
import { terminalTest } from '../ui/terminal/terminal-test.js';
import { Conclave } from './conclave.js';

/** The test of the demo sends SIGHUP to the same dashboard. */
const SIGNALS = { SIGINT: 130, SIGTERM: 143 } as const;

let conclave: Conclave;

beforeAll(() => {
  conclave = new Conclave({ timing: 'default' });
});

beforeEach(async () => {
  await conclave.output('up');
  await conclave.output('wait', '--for', 'healthy');
});

afterAll(() => conclave.remove());

async function withDashboard(
  work: (terminal: PseudoTerminal) => Promise<void>,
  options: TerminalOptions = {},
  ...flags: readonly string[]
): Promise<void> {
  const env = { CONCLAVE_HOME: conclave.home.folder, LC_ALL: 'C.UTF-8', ...options.env };
  const terminal = new PseudoTerminal(['dash', ...flags], { ...options, env });
  try {
    await work(terminal);
  } finally {
    await terminal.close();
  }
}

/** On a cluster of its own, in which a busy machine causes no election. */
async function withSteadyDashboard(
  nodes: number,
  work: (terminal: PseudoTerminal, steady: Conclave) => Promise<void>,
): Promise<void> {
  const steady = new Conclave();
  onTestFinished(() => steady.remove());
  await steady.output('up', '--nodes', String(nodes));
  await withDashboard((terminal) => work(terminal, steady), { env: { CONCLAVE_HOME: steady.home.folder } });
}

/** The leader that the header shows. */
async function leader(terminal: PseudoTerminal): Promise<string> {
  const screen = await terminal.waitFor(/^default raft +★ n\d leads/m);
  return /^default raft +★ (n\d) leads/m.exec(screen)?.[1] ?? '';
}

/** Those that have not ended. */
function processes(): readonly { readonly pid: number; readonly parent: number }[] {
  const table = execFileSync('ps', ['-ax', '-o', 'pid=,ppid=,stat='], { encoding: 'utf8' });
  return [...table.matchAll(/(\d+) +(\d+) +[^Z ]/g)].map(([, pid, parent]) => ({
    pid: Number(pid),
    parent: Number(parent),
  }));
}

/** Selects a node. */
async function choose(terminal: PseudoTerminal, node: string): Promise<void> {
  for (let steps = 1; steps < Number(node.slice(1)); steps += 1) terminal.press('down');
  await terminal.waitFor(new RegExp(`^▸ ${node} `, 'm'));
}

terminalTest('kills the leader, shows the new one, runs commands, and leaves the cluster running', () =>
  withDashboard(async (terminal) => {
    const first = await leader(terminal);
    await choose(terminal, first);
    terminal.send('K');
    await terminal.waitFor(`${first} killed`);
    await terminal.waitFor(new RegExp(`${first} +✗ crashed`));
    await terminal.waitFor(new RegExp(`★ (?!${first})n\\d leads in term \\d+ \\(\\d+ ms without a leader`));
    expect(await leader(terminal)).not.toBe(first);
    terminal.send(':put a one\r');
    await terminal.waitFor(/^: put a one\nOK$/m);
    await terminal.waitFor(/▼ your write/);
    terminal.send(':get a\r');
    await terminal.waitFor(/^: get a\none$/m);
    await terminal.waitFor(/^127\.0\.0\.1:\d+ +1 key +0 clients +0 reads\/s +0 writes\/s/);
    terminal.press('escape');
    terminal.resize(80, 24);
    await terminal.waitFor(/TIMELINE[\s\S]*q quit/);
    const isWhole = (): boolean =>
      /^default raft {3}★ n\d leads/m.test(terminal.screen) && terminal.screen.split('\n').length === 23;
    await terminal.until(isWhole, 'a whole frame of 23 lines');
    terminal.send('q');
    expect(await terminal.exited).toBe(0);
    expect(terminal.leftovers).toEqual([]);
    expect(terminal.screen).toContain('Closed the dashboard; cluster "default" stays as you left it.');
    expect(conclave.pids()).toHaveLength(2);
  }),
);

terminalTest('pauses, resumes, stops, starts, restarts, isolates, transfers leadership and writes', () =>
  // A transfer is given up after one election timeout, and the node must stay the leader afterwards.
  withSteadyDashboard(3, async (terminal) => {
    const chosen = (await leader(terminal)) === 'n1' ? 'n2' : 'n1';
    await choose(terminal, chosen);
    const steps: readonly (readonly [string, string | RegExp])[] = [
      ['p', new RegExp(`${chosen} +‖ paused`)],
      ['p', new RegExp(`${chosen} +● running`)],
      ['s', new RegExp(`${chosen} +○ stopped`)],
      ['s', new RegExp(`${chosen} +● running`)],
      ['R', `${chosen} restarted`],
      ['x', new RegExp(`${chosen} +≠ isolated`)],
      ['h', new RegExp(`${chosen} +● running`)],
      ['L', new RegExp(`${chosen} +● running +★ leader`)],
      ['w', /wrote dash-\w+:1: acknowledged after \d+ ms/],
      ['W', /dash-|writing/],
    ];
    for (const [key, wanted] of steps) {
      terminal.send(key);
      await terminal.waitFor(wanted);
      await terminal.until(
        () => !/ … {2}/.test(terminal.screen.split('\n').at(-1) ?? ''),
        'the action to be done',
      );
    }
    terminal.send('\r');
    await terminal.waitFor(/FOLLOWER +STATE[\s\S]*NEWEST LOG ENTRIES[\s\S]*SET dash-\w+:\d+[\s\S]*LOG FILE/);
  }),
);

terminalTest('shows keys, their changes and values, deletes one, and shows that entry of the log', () =>
  // An election would put its own entry between those of the test.
  withSteadyDashboard(1, async (terminal, steady) => {
    await leader(terminal);
    terminal.send('8/seen:\r');
    await terminal.waitFor('No key matches');
    await steady.output('put', 'seen:1', 'hello');
    await terminal.waitFor(/^▸ +seen:1 +string +5 bytes/m);
    terminal.send('\r');
    await terminal.waitFor(/^▸ hello/m);
    terminal.send('d');
    await terminal.waitFor('Delete seen:1 from database 0?');
    terminal.send('y');
    await terminal.waitFor('deleted seen:1');
    terminal.send('2');
    await terminal.waitFor(/^▸ \d+ +\d+ +DEL seen:1/m);
    const index = /^▸ (\d+) +\d+ +DEL/m.exec(terminal.screen)?.[1];
    await terminal.waitFor(new RegExp(`^▸ n1 .*ends at ${index}$`, 'm'));
    terminal.send('b');
    await terminal.waitFor(/^▸ \d+ +\d+ +SET seen:1 hello/m);
  }),
);

terminalTest('keeps running while the whole cluster is down', () =>
  withDashboard(async (terminal) => {
    await leader(terminal);
    await conclave.output('node', 'kill', 'all');
    await terminal.waitFor('The cluster is down');
    await conclave.output('up');
    await terminal.waitFor(/★ n\d leads/);
    await terminal.waitFor('quorum 3/3');
  }),
);

terminalTest('shows a new cluster of the same name, with another engine and other ports', () =>
  withDashboard(async (terminal) => {
    await leader(terminal);
    await conclave.output('down', '--wipe', '--yes');
    await terminal.waitFor('The cluster "default" was deleted');
    await conclave.output('up', '--engine', 'paxos', '--nodes', '4');
    await terminal.waitFor(/^default paxos +quorum 4\/4/m);
    await choose(terminal, 'n4');
    terminal.send('w');
    await terminal.waitFor(/wrote dash-\w+:1: acknowledged after \d+ ms by n4$/m);
    await conclave.output('down', '--wipe', '--yes');
    await conclave.output('up');
    await terminal.waitFor(/^default raft +★ n\d leads .* quorum 3\/3/m);
    await terminal.waitFor(/^▸ n1 /m);
  }),
);

terminalTest('w and W write to the selected node, or report why another node was used', () =>
  withDashboard(async (terminal) => {
    const first = await leader(terminal);
    const chosen = first === 'n3' ? 'n2' : 'n3';
    await choose(terminal, chosen);
    terminal.send('w');
    await terminal.waitFor(new RegExp(`wrote dash-\\w+:1: acknowledged after \\d+ ms by ${chosen}$`, 'm'));
    terminal.send('W');
    await terminal.waitFor(`continuous writes started through ${chosen}`);
    await terminal.waitFor(`writing through ${chosen}`);
    const clients = (): Promise<string> => conclave.output('exec', '--at', chosen, '--', 'CLIENT', 'LIST');
    await expect.poll(clients).toMatch(/cmd=set/);
    terminal.send('K');
    await terminal.waitFor(new RegExp(`writes now go through n\\d: ${chosen} is unreachable`));
    terminal.send('W');
    await terminal.waitFor('continuous writes stopped');
    // Only the timeline view has room for the whole sentence.
    terminal.send('4w');
    await terminal.waitFor(new RegExp(`by n\\d \\(${chosen} is unreachable\\)`));
  }),
);

terminalTest('--readonly disables keys that change the cluster, and the command line', () =>
  withDashboard(
    async (terminal) => {
      await leader(terminal);
      terminal.send('K:w?');
      await terminal.waitFor('this help');
      expect(terminal.screen).not.toContain('kill');
      expect(conclave.pids()).toHaveLength(3);
      terminal.send(ctrl('C'));
      expect(await terminal.exited).toBe(0);
    },
    {},
    '--readonly',
  ),
);

terminalTest(
  'the editor of a value gets all keys, even Ctrl-C, and the dashboard returns afterwards',
  async () => {
    await conclave.output('put', 'edited', 'old');
    const editor = `sh -c 'trap "" INT; echo editing; read -r line; echo "$line" > "$0"'`;
    await withDashboard(
      async (terminal) => {
        await leader(terminal);
        terminal.send('8/edited\r');
        await terminal.waitFor(/▸ +edited/);
        terminal.send('e');
        await terminal.waitFor('editing');
        terminal.send(ctrl('c'));
        await terminal.waitFor('^C');
        terminal.send('quiet\r');
        await terminal.waitFor('saved edited');
        terminal.send('C');
        await terminal.waitFor('clipboard');
        expect(terminal.raw).toContain(`\u001b]52;c;${btoa('quiet')}\u0007`);
        terminal.send('q');
        expect(await terminal.exited).toBe(0);
        expect(terminal.leftovers).toEqual([]);
      },
      { env: { VISUAL: editor } },
    );
  },
);

terminalTest('lines that are typed during the start run, and edit opens the editor from the prompt', () =>
  withDashboard(
    async (terminal) => {
      terminal.send('put early old\redit early\r');
      await terminal.waitFor('editing');
      terminal.send('new\r');
      await terminal.waitFor(/: edit early\nOK/);
      terminal.send('get early\r');
      await terminal.waitFor(/: get early\nnew/);
    },
    { env: { VISUAL: `sh -c 'echo editing; read -r line; echo "$line" > "$0"'` } },
  ),
);

terminalTest('ring lookup and the ring say the same about a key whose owner is down', () =>
  withSteadyDashboard(3, async (terminal, steady) => {
    await steady.output('node', 'kill', 'n1');
    await terminal.waitFor(/n1 +✗ crashed/);
    terminal.send('5:ring lookup user:10\r');
    await terminal.waitFor(
      /◆ (user:10 belongs to n1, which is down, so n2 stands in\.)$.*^user:10 +\d+ +\d+ +n1 .*^\1$/ms,
    );
  }),
);

terminalTest.each(Object.keys(SIGNALS) as (keyof typeof SIGNALS)[])('%s restores the terminal', (signal) =>
  withDashboard(async (terminal) => {
    await leader(terminal);
    expect(terminal.leftovers).toEqual([
      'the cursor is hidden',
      'the alternate screen is shown',
      'pastes are bracketed',
    ]);
    process.kill(terminal.pid, signal);
    expect(await terminal.exited).toBe(SIGNALS[signal]);
    expect(terminal.leftovers).toEqual([]);
    expect(conclave.pids()).toHaveLength(3);
  }),
);

/** Ways to suspend the dashboard: the key, as sent in raw mode, or the signal. */
const STOPS = {
  'Ctrl-Z': (terminal: PseudoTerminal) => terminal.send(ctrl('Z')),
  'Ctrl-Z in the middle of a command': (terminal: PseudoTerminal) => terminal.send(`:put${ctrl('Z')}`),
  SIGTSTP: (terminal: PseudoTerminal) => void process.kill(terminal.pid, 'SIGTSTP'),
} as const;

terminalTest.each(Object.keys(STOPS) as (keyof typeof STOPS)[])(
  '%s returns the terminal to the shell, and fg resumes the dashboard',
  (stop) =>
    withDashboard(
      async (terminal) => {
        await leader(terminal);
        STOPS[stop](terminal);
        await terminal.waitFor('the shell has the terminal: 148');
        expect(terminal.leftovers).toEqual([]);
        expect(terminal.screen).not.toContain('leads');
        // The cluster changes while the dashboard is suspended.
        await conclave.output('node', 'pause', 'n1');
        terminal.press('enter');
        await terminal.waitFor(/n1 +‖ paused/);
        expect(terminal.leftovers).toEqual([
          ...(stop.endsWith('command') ? [] : ['the cursor is hidden']),
          'the alternate screen is shown',
          'pastes are bracketed',
        ]);
        await conclave.output('node', 'resume', 'n1');
        await terminal.waitFor(/n1 +● running/);
        terminal.press('escape');
        await terminal.waitFor(/\? help/);
        terminal.send('q');
        expect(await terminal.exited).toBe(0);
        expect(terminal.leftovers).toEqual([]);
      },
      { hasJobControl: true },
    ),
);

terminalTest('Ctrl-Z does nothing without a shell', () =>
  withDashboard(async (terminal) => {
    await leader(terminal);
    terminal.send(ctrl('Z'));
    terminal.send('4');
    await terminal.waitFor(/^TIMELINE/m);
    expect(terminal.leftovers).toEqual([
      'the cursor is hidden',
      'the alternate screen is shown',
      'pastes are bracketed',
    ]);
    terminal.send('q');
    expect(await terminal.exited).toBe(0);
  }),
);

/** Code that throws after SIGUSR2: at once, or during the next render. */
const EXCEPTIONS = {
  'in a listener': 'throw new Error("planted")',
  'while rendering':
    'const own = String.prototype.padEnd; String.prototype.padEnd = function (...all) { if (/renderWithHooks/.test(new Error().stack)) throw new Error("planted"); return own.apply(this, all); }',
} as const;

terminalTest.each(Object.keys(EXCEPTIONS) as (keyof typeof EXCEPTIONS)[])(
  'an exception %s restores the terminal and is readable',
  (place) => {
    const plant = `process.on("SIGUSR2", () => { ${EXCEPTIONS[place]} })`;
    return withDashboard(
      async (terminal) => {
        await leader(terminal);
        process.kill(terminal.pid, 'SIGUSR2');
        expect(await terminal.exited).not.toBe(0);
        expect(terminal.leftovers).toEqual([]);
        expect(terminal.screen).toMatch(/Error: .*planted/);
      },
      { env: { NODE_OPTIONS: `--import data:text/javascript,${encodeURIComponent(plant)}` } },
    );
  },
);

test('a pipe gets one line per change, or JSON with --json', async () => {
  const { child, outcome } = conclave.start(['dash']);
  const json = conclave.start(['dash', '--json']);
  const until = (stream: NodeJS.ReadableStream | null, wanted: RegExp): Promise<void> =>
    new Promise((resolve) => {
      let text = '';
      stream?.on('data', (chunk) => {
        text += String(chunk);
        if (wanted.test(text)) resolve();
      });
    });
  const seen = [until(child.stdout, /n1 paused/), until(json.child.stdout, /"process":"paused"/)];
  await Promise.all([until(child.stdout, /quorum 3 of 3/), until(json.child.stdout, /"quorum":true/)]);
  await conclave.output('node', 'pause', 'n1');
  await Promise.all(seen);
  await conclave.output('node', 'resume', 'n1');
  child.kill('SIGTERM');
  json.child.kill('SIGTERM');
  const [plain, lines] = [await outcome, await json.outcome];
  expect(plain.stdout).toMatch(
    /^\d{4}-\d\d-\d\dT\S+Z {2}leader n\d, term \d+, quorum 3 of 3, commit \d+; n1 \w+, n2 \w+, n3 \w+$/m,
  );
  expect(plain.stdout).toMatch(/^\S+ {2}n1 is paused: its process is frozen$/m);
  const values = lines.stdout
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as { type: string });
  expect(new Set(values.map(({ type }) => type))).toEqual(new Set(['event', 'status']));
});

terminalTest('shows the commands and clients of an application through a failover, and opens a key', () =>
  withDashboard(
    async (terminal) => {
      const first = await leader(terminal);
      terminal.send('9');
      await terminal.waitFor('No commands yet');
      // Clients are listed once the commands are followed.
      terminal.press('left');
      await terminal.waitFor('No application is connected');
      const record = requireClusterRecord(conclave.home, 'default');
      const { clientPort } = record.members.find(({ id }) => id !== first) ?? { clientPort: 0 };
      const worker = connect(clientPort, '127.0.0.1').resume();
      onTestFinished(() => void worker.destroy());
      worker.write('CLIENT SETNAME mailer\r\nSELECT 2\r\nSUBSCRIBE news\r\n');
      await terminal.waitFor(/mailer +2 +subscribed to news/);
      await conclave.output('node', 'kill', first);
      await conclave.output('wait', '--for', 'leader');
      await terminal.waitFor(`${first} does not answer`);
      worker.write(
        `UNSUBSCRIBE\r\nEVAL "return redis.call('SET', 'mail:7', 'in-two')" 0\r\nBLPOP jobs 0\r\n`,
      );
      await terminal.waitFor(/mailer +2 +blocked \d+s in BLPOP jobs/);
      terminal.press('right');
      terminal.send('c');
      await terminal.waitFor(/mailer +EVAL .*\n +SET mail:7 in-two/);
      terminal.send('\r');
      await terminal.waitFor(/mail:7.*string[\s\S]*in-two/);
    },
    { columns: 80, rows: 24 },
  ),
);

terminalTest(
  'shows earlier changes and values through a failover, and those of a cluster that takes the name',
  () =>
    withDashboard(
      async (terminal) => {
        const first = await leader(terminal);
        await conclave.output('exec', 'HSET', 'cart:1', 'pears', 'few');
        await conclave.output('exec', 'EVAL', "return redis.call('HSET', 'cart:1', 'pears', 'many')", '0');
        await conclave.output('put', '--db', '5', 'elsewhere', 'x');
        terminal.send('7');
        await terminal.waitFor(/db0 +changed +cart:1 +HSET pears many.*\n.*db5 +created +elsewhere/);
        await conclave.output('node', 'kill', first);
        await conclave.output('wait', '--for', 'leader');
        await conclave.output('del', 'cart:1');
        await terminal.waitFor(/created +elsewhere.*\n.*deleted +cart:1/);
        terminal.send('8/cart:1\rv');
        await terminal.waitFor(/deleted +DEL.*\n.*script +HSET pears many.*\n.*created/);
        terminal.send('jj');
        await terminal.waitFor(/HISTORY: revision \d+ .*cart:1 +hash.*\n.*\n +pears +few/);
        terminal.send('7');
        await conclave.output('down', '--wipe', '--yes');
        await conclave.output('up');
        await conclave.output('put', 'cart:1', 'anew');
        await terminal.waitFor(/CHANGES +all databases.*\n.*created +cart:1 +SET anew/);
        terminal.send('8');
        await terminal.waitFor(/cart:1 +string/);
        terminal.send('v');
        await terminal.waitFor(/HISTORY: revision \d+ .*cart:1 +string.*\n.*\n +anew/);
        const children = processes().filter(({ parent }) => parent === terminal.pid);
        expect(children).not.toEqual([]);
        terminal.send('q');
        expect(await terminal.exited).toBe(0);
        await expect
          .poll(() => processes().filter(({ pid }) => children.some((child) => child.pid === pid)), {
            timeout: 20_000,
          })
          .toEqual([]);
      },
      { columns: 80, rows: 24 },
    ),
);
