/** The screen in each state, as text. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { textWidth } from '../../../../src/base/text/text-width.js';
import { event, HEALTHY, leaderReport, NOON_MS, report, reported } from '../cluster.js';
import { Desk } from '../hand-fed-source.js';
import { Shown } from './shown.js';

async function healthy(options?: ConstructorParameters<typeof Desk>[0]): Promise<Desk> {
  const desk = new Desk(options);
  await desk.feed(...HEALTHY);
  return desk;
}

describe('the overview', () => {
  it('shows nodes, logs, links and the timeline', async () => {
    const desk = await healthy();
    await desk.feed(
      event({ type: 'electionStarted', node: 'n1', term: 3, preVote: false }),
      event({ type: 'voteReceived', node: 'n1', term: 3, voter: 'n2', preVote: false, granted: true }),
    );
    expect((await Shown.open(desk)).lines).toEqual([
      expect.stringMatching(
        /^default raft {3}★ n1 leads {3}term 3 {3}quorum 3\/3 {3}commit 17 +0 commits\/s$/,
      ),
      '[1 overview]  2 log  3 links  4 timeline  5 ring  6 messages  7 changes  8 keys  9 app',
      '  NODE   PROCESS       ROLE           TERM      COMMIT     APPLIED      LAG  ELECTION TIMER    PORT',
      '▸ n1     ● running     ★ leader          3          17          17        0  heartbeat 50ms    7401',
      '  n2     ● running       follower        3          17          17        0  ▰▰▰▰▰▰▰▰          7402',
      '  n3     ● running       follower        3          17          17        0  ▰▰▰▰▰▰▰▰          7403',
      '',
      'LOG    1        10                                      one letter per entry: A = term 1, C = term 3',
      '▸ n1   AAAAAAAACCCCCCCCC                                                                  ends at 17',
      '  n2   AAAAAAAACCCCCCCCC                                                                  ends at 17',
      '  n3   AAAAAAAACCCCCCCCC                                                                  ends at 17',
      '',
      'LINKS  n1 n2 n3   TIMELINE',
      '  n1   ─  ●  ●    12:00:00.000  ▲ n1 started an election for term 3; votes: n2',
      '  n2   ●  ─  ●',
      '  n3   ●  ●  ─',
      '',
      '',
      '',
      '',
      '',
      ': type a command, such as "put user:1001 kim" or "help"',
      '? help  q quit  : command  1-9 views  K kill  p pause  s start/stop  L make leader  w write',
    ]);
  });

  it('shows unknown nodes before the first report', async () => {
    const { text } = await Shown.open(new Desk());
    expect(text).toContain('connecting …');
    expect(text).toContain('? unknown');
    expect(text).toContain('no report yet');
    expect(text).not.toContain('down');
    const desk = new Desk();
    await desk.feed(...['n1', 'n2', 'n3'].map((node) => reported(node, null)));
    expect((await Shown.open(desk)).lines[1]).toBe(' No node has answered yet.');
  });

  it('distinguishes paused, crashed, stopped and unresponsive nodes without colour', async () => {
    const desk = await healthy();
    await desk.feed(
      reported('n1', null, 'paused'),
      reported('n2', null, 'crashed'),
      reported('n3', null, 'stopped'),
    );
    const { lines, text } = await Shown.open(desk);
    expect(lines[4]).toMatch(/^▸ n1 +‖ paused +was leader +3 +17 .* -/);
    expect(lines[5]).toMatch(/n2 +✗ crashed +was follower /);
    expect(lines[6]).toMatch(/n3 +○ stopped/);
    expect(lines[1]).toBe(' The cluster is down. This is its last known state.');
    expect(text).toContain('no leader');
    await desk.feed(reported('n3', null));
    expect((await Shown.open(desk)).lines[6]).toMatch(/n3 +\? no answer/);
  });

  it('warns about a missing leader and a missing quorum', async () => {
    const desk = await healthy();
    await desk.feed(reported('n1', null, 'crashed'));
    expect((await Shown.open(desk)).lines[1]).toBe(' No leader: waiting for an election.');
    await desk.feed(reported('n2', null, 'crashed'));
    expect((await Shown.open(desk)).lines[1]).toBe(' No quorum: one more node is needed to serve requests.');
  });

  it('marks a recovering node, and does not count it towards the quorum', async () => {
    const desk = await healthy();
    await desk.feed(
      reported('n2', null, 'crashed'),
      reported('n3', report({ id: 'n3', recovering: 'the last write is damaged' })),
    );
    const shown = await Shown.open(desk);
    expect(shown.lines[0]).toContain('no quorum 1/3');
    expect(shown.lines[6]).toMatch(/n3 +\? recovering +follower/);
  });

  it('marks an isolated node, and does not count it towards the quorum', async () => {
    const desk = await healthy();
    await desk.feed(
      event({ type: 'faultsChanged', node: 'n3', term: null, faults: ['isolated'] }, 1),
      reported('n2', null, 'crashed'),
    );
    const shown = await Shown.open(desk);
    expect(shown.lines[0]).toContain('no quorum 1/3');
    expect(shown.lines[1]).toBe(' Partition: n1,n2 | n3. No quorum: no group has a majority.');
    expect(shown.lines[6]).toMatch(/n3 +≠ isolated +follower/);
    expect(shown.lines.slice(14, 17)).toEqual([
      '  n1   ─  ○  ≠    12:00:00.000  ✗ n2 crashed: its process is gone',
      '  n2   ○  ─  ○    12:00:00.001  ✗ n3 has an injected fault: isolated',
      '  n3   ≠  ○  ─    12:00:00.001  ✗ the cluster stopped serving: no majority',
    ]);
    await shown.type('3');
    expect(shown.text).toMatch(/n1 +─ +○ down +≠ cut/);
    await desk.feed(event({ type: 'faultsChanged', node: 'n3', term: null, faults: [] }, 9));
    expect(shown.text).toMatch(/n1 +─ +○ down +● ok/);
  });

  it('shows uncommitted entries in lowercase, and how far a node is behind', async () => {
    const desk = await healthy();
    const followers = leaderReport().followers.map((one) => ({
      ...one,
      matchIndex: one.id === 'n2' ? 17 : 12,
    }));
    await desk.feed(
      reported('n1', leaderReport({ lastLogIndex: 19, followers })),
      reported(
        'n3',
        report({
          lastLogIndex: 12,
          commitIndex: 12,
          lastApplied: 11,
          electionElapsedMs: 300,
          uptimeMs: 1000,
        }),
      ),
    );
    const { lines } = await Shown.open(desk);
    expect(lines[5]).toMatch(/n3 .* 12 +11 +7 {2}▰▰▱▱▱▱▱▱/);
    expect(lines[8]).toMatch(/^▸ n1 {3}AAAAAAAACCCCCCCCCcc +2 uncommitted$/);
    expect(lines[10]).toMatch(/^ {2}n3 {3}AAAAAAAACCCC·{7} +ends at 12$/);
  });

  it('shows the caption of a tour', async () => {
    const { lines } = await Shown.open(await healthy(), { caption: ['Press K to kill the leader.'] });
    expect(lines[2]).toBe('Press K to kill the leader.');
    expect(lines).toHaveLength(23);
  });
});

describe('sizes', () => {
  it('nine nodes leave room for the timeline at 80 by 24', async () => {
    const desk = new Desk({ nodes: 9 });
    await desk.feed(...HEALTHY, event({ type: 'nodeStopping', node: 'n4', term: 3 }));
    const { text } = await Shown.open(desk, { columns: 80, rows: 24 });
    expect(text).toContain('n9');
    expect(text).toContain('n4 is stopping');
  });
});

describe('other views', () => {
  it('the log view marks the commit index of each node', async () => {
    const shown = await Shown.open(await healthy());
    await shown.type('2');
    expect(shown.lines[3]).toMatch(/^▸ n1 {3}AAAAAAAACCCCCCCCC/);
    expect(shown.lines[4]).toBe('                       ▲ committed and applied through 17');
  });

  it('the links view describes each link in words', async () => {
    const shown = await Shown.open(await healthy());
    await shown.type('3');
    expect(shown.lines[2]).toBe('FROM   to n1       to n2       to n3');
    expect(shown.lines[3]).toBe('  n1   ─           ● ok        ● ok');
    expect(shown.text).toContain('n1 to n2: replicate, match 17 of 17, next 18, 0 in flight');
  });

  it('the timeline view scrolls and filters', async () => {
    const desk = await healthy();
    await desk.feed(
      ...Array.from({ length: 40 }, (_, place) =>
        event({ type: 'snapshotTaken', node: 'n1', term: 3, index: 100 + place, bytes: 1 }, place),
      ),
    );
    const shown = await Shown.open(desk);
    await shown.type('4');
    expect(shown.lines.at(-2)).toContain('entry 139');
    desk.press('up', 'up', 'up');
    await nextTurn();
    expect(shown.lines.at(-2)).toContain('entry 136');
    expect(shown.lines[2]).toBe('TIMELINE, 3 newer below');
    await shown.type('/entry 12');
    expect(shown.lines.at(-2)).toMatch(/^$/);
    expect(shown.text).toContain('entry 129');
    expect(shown.text).not.toContain('entry 139');
    await shown.type('\r/');
    for (let typed = 0; typed < 10; typed += 1) await shown.type('\u007f');
    await shown.type('!ENTRY 13');
    expect(shown.text).not.toContain('entry 139');
    expect(shown.text).toContain('entry 129');
  });

  it('the details show one node by a single report', async () => {
    const inspection = {
      entries: [{ index: 17, term: 3, text: 'SET a 1' }],
      lines: [{ timeMs: NOON_MS, text: 'a disk is\u001b[31m slow', isBad: true }],
    };
    const desk = await healthy({ inspection });
    const shown = await Shown.open(desk);
    await shown.type('\r');
    await expect.poll(() => shown.text).toContain('SET a 1');
    expect(shown.text).toContain('leader in term 3  voted for n1');
    // Later events are not mixed with the numbers of the report.
    await desk.feed(event({ type: 'commitAdvanced', node: 'n1', term: 3, commitIndex: 40 }, 5));
    expect(shown.text).toContain('report 12:00:00.000  longest pause 320 ms');
    expect(shown.text).toContain('commit 17  applied 17  last entry 17');
    expect(shown.text).toMatch(/n2 +replicate +17 +18 +0 {2}yes/);
    expect(shown.text).toContain('12:00:00.000  a disk is [31m slow');
    await shown.type('\u001b');
    await expect.poll(() => shown.text).toContain('TIMELINE');
  });

  it.each([120, 80, 60])('the details cut long keys of wide characters at %d columns', async (columns) => {
    const inspection = {
      entries: [
        { index: 16, term: 3, text: `SET ${'鍵'.repeat(200)} 1` },
        { index: 17, term: 3, text: `SET \u202e${'👨‍👩‍👧'.repeat(90)} 1` },
      ],
      lines: [{ timeMs: NOON_MS, text: 'журнал日誌'.repeat(60), isBad: false }],
    };
    const shown = await Shown.open(await healthy({ inspection }), { columns });
    await shown.type('\r');
    await expect.poll(() => shown.text).toContain('SET 鍵');
    const long = shown.lines.filter((line) => /[鍵👨誌].*…$/u.test(line));
    expect(long).toHaveLength(3);
    for (const line of long) expect(columns - textWidth(line)).toBeLessThanOrEqual(1);
    expect(Math.max(...shown.lines.map(textWidth))).toBeLessThanOrEqual(columns);
  });

  it('the links of ten nodes have full names above them', async () => {
    const desk = new Desk({ nodes: 10 });
    await desk.feed(...HEALTHY);
    const { text } = await Shown.open(desk, { columns: 140, rows: 28 });
    expect(text).toMatch(/^LINKS +n1 +n2 +n3 +n4 +n5 +n6 +n7 +n8 +n9 +n10 /m);
  });

  it('the help of a read-only dashboard lists no actions', async () => {
    const shown = await Shown.open(await healthy(), { rows: 50 });
    await shown.type('?');
    expect(shown.text).toContain('kill it (SIGKILL)');
    const readonly = await Shown.open(await healthy({ canAct: false }), { rows: 50 });
    await readonly.type('?');
    expect(readonly.text).not.toContain('kill');
    expect(readonly.text).toContain('step back and forth');
  });

  it('every line of the help fits 80 columns', async () => {
    const shown = await Shown.open(await healthy(), { columns: 80, rows: 100 });
    await shown.type('?');
    expect(shown.text).toContain('LEGEND');
    expect(shown.lines.slice(1, -1).join('\n')).not.toContain('…');
  });

  it('the help scrolls if it does not fit', async () => {
    const desk = await healthy();
    const shown = await Shown.open(desk, { columns: 80 });
    await shown.type('?');
    expect(shown.text).toContain('VIEW');
    expect(shown.lines.at(-2)).toBe('Down for more');
    expect(shown.text).not.toContain('LEGEND');
    const pageDown = async (): Promise<string> => {
      await shown.type('\u001b[6~');
      return shown.text;
    };
    await expect.poll(pageDown).toContain('Up for more');
    expect(shown.text).toContain('LEGEND');
    await shown.type('k');
    await expect.poll(() => shown.lines.at(-2)).toBe('Down for more');
    expect(desk.controller.current().selected).toBe('n1');
  });

  it('the ring shows the owner of a key, and the node that takes over', async () => {
    const desk = await healthy();
    const shown = await Shown.open(desk, { columns: 120 });
    await shown.type('5/user:42');
    expect(shown.text).toMatch(/ n1 +\d\d\.\d % █+$/m);
    expect(shown.text).toMatch(/hash [\d,]+\n.* preference list: n\d, n\d, n\d$/m);
    const [, owner = ''] = /◆ user:42 belongs to (n\d)/.exec(shown.text) ?? [];
    const [, next = ''] = /preference list: n\d, (n\d)/.exec(shown.text) ?? [];
    await desk.feed(reported(owner, null, 'crashed'));
    expect(shown.text).toMatch(new RegExp(`${owner} +✗ off the ring`));
    expect(shown.text).toMatch(new RegExp(`belongs to ${owner}, which is down, so ${next} stands in`));
    expect(shown.text).not.toContain('WHAT IF');
  });

  it('a what-if on the ring is marked as one until Esc', async () => {
    const desk = await healthy();
    const shown = await Shown.open(desk, { columns: 80 });
    for (const key of 'v\u001b5') await shown.type(key);
    expect(shown.text).not.toContain('WHAT IF');
    await shown.type('v');
    expect(shown.text).toMatch(/WHAT IF.*1 ring token each.*n1 +0\.\d %.*n2 +7[45]\.\d %/s);
    await shown.type('V+');
    expect(shown.text).toMatch(/all keys +28\.4 % +75\.0 %/);
    await shown.type('-j-');
    expect(shown.text).toMatch(/n2 +✗ removed/);
    desk.press('escape');
    await expect.poll(() => shown.text).toContain('every node stores every key');
    expect(shown.text).toMatch(/n2 +37\.4 %/);
  });

  it('the command line shows hints, output and its keys', async () => {
    const desk = await healthy();
    const shown = await Shown.open(desk);
    await shown.type(':put');
    expect(shown.lines.at(-2)).toBe(': put  KEY VALUE');
    expect(shown.lines.at(-1)).toMatch(/^Esc close/);
    await shown.type(` a ${'x'.repeat(150)}\r`);
    await expect.poll(() => shown.text).toContain('X'.repeat(94));
    expect(shown.text).toContain('COMMANDS');
  });

  it('a frozen view shows its time', async () => {
    const desk = await healthy();
    const shown = await Shown.open(desk);
    await shown.type(' ');
    expect(shown.lines.at(-1)).toContain('FROZEN 12:00:00.000');
  });
});

describe('looks', () => {
  it('uses only ASCII without UTF-8', async () => {
    const desk = await healthy();
    await desk.feed(
      reported('n2', null, 'crashed'),
      event({ type: 'peerDown', node: 'n1', term: 3, peer: 'n2' }),
    );
    const shown = await Shown.open(desk, { isUnicode: false });
    for (const key of ['1', '2', '3', '4', '5', '?']) {
      await shown.type(key);
      expect(shown.text).toMatch(/^[\n -~]*$/);
    }
  });

  it('uses no colours with NO_COLOR', async () => {
    const colours = new RegExp(`${String.fromCharCode(27)}\\[(?:3[0-7]|4[0-7]|9[0-7]|10[0-7])m`);
    expect((await Shown.open(await healthy(), { env: { NO_COLOR: '1' } })).raw).not.toMatch(colours);
  });
});
