/** The screen for a Paxos cluster, which has no leader. */
import { describe, expect, it } from 'vitest';
import type { HeldRegister } from '../../../../src/contracts/report/paxos-report.js';
import type { Observation } from '../../../../src/ui/dashboard/model/observation.js';
import { event, LEADERLESS, NOON_MS, paxosReport, reported } from '../cluster.js';
import { Desk } from '../hand-fed-source.js';
import { Shown } from './shown.js';

type DeskOptions = ConstructorParameters<typeof Desk>[0];

async function leaderless(options: DeskOptions = {}): Promise<Desk> {
  const desk = new Desk({ ...options, engine: 'paxos' });
  await desk.feed(...LEADERLESS);
  return desk;
}

function held(node: string, changes: Partial<HeldRegister> = {}): HeldRegister {
  return {
    node,
    hasAnswered: true,
    promised: '4.n2',
    accepted: '3.n2',
    isChosen: true,
    isTombstone: false,
    value: 'hello',
    ...changes,
  };
}

describe('the overview', () => {
  it('shows what the acceptors hold of the key that was used last, and no leader', async () => {
    const desk = await leaderless();
    await desk.feed(
      reported('n1', paxosReport({ chosen: 108, conflicts: 5 }), 'running', NOON_MS + 1000),
      reported('n2', paxosReport({ chosen: 104 }), 'running', NOON_MS + 1000),
      reported('n3', null, 'crashed', NOON_MS + 2000),
      ...['n1', 'n2'].map((node): Observation => {
        const about = { type: 'held', key: '\0greeting', timeMs: NOON_MS, isLastUsed: true } as const;
        return { type: 'ballot', timeMs: NOON_MS, fact: { ...held(node), ...about } };
      }),
    );
    const { lines, text } = await Shown.open(desk, { columns: 110 });
    expect(lines).toEqual([
      expect.stringMatching(
        /^default paxos {3}quorum 2\/3 {3}chosen 312 {3}rounds\/op 1\.00 {3}conflicts 13 {3}ballot 9 +█ +\d+ chosen\/s$/,
      ),
      '[1 overview]  2 registers  3 links  4 timeline  5 ring  6 messages  7 locks  8 keys  9 app',
      '  NODE   PROCESS       HAS PROMISED   HAS ACCEPTED                    KEYS   PORT      UP',
      '▸ n1     ● running     4.n2           "hello" in 3.n2                    3   7401      1m',
      '  n2     ● running     4.n2           "hello" in 3.n2                    3   7402      1m',
      '  n3     ✗ crashed     ?              ?                                  3   7403       -',
      expect.stringMatching(/^── BALLOTS for the key greeting ── \? no answer seen ─+$/),
      'the requests for 4.n2 came while this table was not watching',
      expect.stringMatching(/^BALLOT +FROM +REQUEST +n1 +n2 +n3 +RESULT$/),
      expect.stringMatching(/^3\.n2 +n2 +accept "hello" +accepted +accepted +\? +chosen$/),
      ...Array(8).fill(''),
      'TIMELINE',
      '12:00:02.000  ✗ n3 crashed: its process is gone',
      '',
      ': type a command, such as "put user:1001 kim" or "help"',
      '? help  q quit  : command  1-9 views  K kill  p pause  s start/stop  w write  P partition  a add node',
    ]);
    expect(text).not.toMatch(/leader|term|LOG|ROLE/);
    const registers = await Shown.open(desk, { columns: 110 });
    await registers.type('2');
    expect(registers.text).toMatch(
      /now +proposed per second\n▸ n1 +█ +8 proposed, 1 conflict\n {2}n2 +▄ +4 proposed\n {2}n3 +holds 3 keys$/m,
    );
  });

  it('warns about a missing quorum, but not about a missing leader', async () => {
    const desk = await leaderless();
    expect((await Shown.open(desk)).lines[1]).toMatch(/^\[1 overview\]/);
    await desk.feed(reported('n1', null, 'crashed'), reported('n2', null, 'crashed'));
    expect((await Shown.open(desk)).lines[1]).toMatch(/^ No quorum: one more node is needed/);
  });

  it.each([
    [80, 24, 9],
    [60, 20, 3],
    [200, 60, 9],
    [20, 6, 5],
  ])('fits %d columns by %d rows with %d nodes, and is ASCII without UTF-8', async (columns, rows, nodes) => {
    const desk = await leaderless({ nodes, registers: [{ key: 'a', acceptors: [held('n1')] }] });
    const shown = await Shown.open(desk, { columns, rows, isUnicode: false });
    for (const key of ['1', '2', '3', '4', '5', '\r', '?', ' ']) {
      await shown.type(key);
      expect(shown.lines).toHaveLength(rows - 1);
      expect(Math.max(...shown.lines.map((line) => line.length))).toBeLessThanOrEqual(columns);
      expect(shown.text).toMatch(/^[\n -~]*$/);
    }
  });
});

describe('the registers', () => {
  const registers = [
    {
      key: 'greeting',
      acceptors: [held('n1'), held('n2'), held('n3', { accepted: '1.n3' })],
    },
    {
      key: 'gone',
      acceptors: [
        held('n1', { isTombstone: true, value: null }),
        held('n2', { accepted: null, promised: '9.n1', isChosen: false }),
        held('n3', { hasAnswered: false, accepted: null, promised: null }),
      ],
    },
  ];

  it('replace the log, with the ballots that each acceptor accepted and promised', async () => {
    const shown = await Shown.open(await leaderless({ registers }));
    await shown.type('2');
    await expect.poll(() => shown.text).toContain('greeting');
    expect(shown.text).toMatch(/^greeting +● 3\.n2 ▲4\.n2 +● 3\.n2 ▲4\.n2 +○ 1\.n3 ▲4\.n2 +"hello"$/m);
    expect(shown.text).toMatch(/^gone +● 3\.n2 ▲4\.n2 +nothing ▲9\.n1 +\? no answer +\(no key\)$/m);
  });

  it('show long ballots whole at 80 columns, even under a long caption, and mark those that are cut', async () => {
    const long = { accepted: '1073841827.n2', promised: '1073841828.n2' };
    const acceptors = ['n1', 'n2', 'n3'].map((node) => held(node, long));
    // The long key leaves the least room for the ballots.
    const desk = await leaderless({
      registers: ['duel', 'a-key-with-a-long-name'].map((key) => ({ key, acceptors })),
    });
    const shown = await Shown.open(desk, { columns: 80, caption: Array(8).fill('text') });
    await shown.type('2');
    await expect
      .poll(() => shown.text)
      .toMatch(/^duel +(● 1073841827\.n2 +){3}"hell…\n( +▲1073841828\.n2){3}$/m);
    const narrow = await Shown.open(desk, { columns: 60 });
    await expect.poll(() => narrow.text).toMatch(/^duel +● 1073\d+… /m);
  });

  it('call a value chosen that a majority holds, although no acceptor knows that', async () => {
    const acceptors = ['n1', 'n2', 'n3'].map((node) => held(node, { isChosen: false }));
    const shown = await Shown.open(await leaderless({ registers: [{ key: 'k', acceptors }] }));
    await shown.type('2');
    await expect.poll(() => shown.text).toMatch(/^k +(● 3\.n2 ▲4\.n2 +){3}/m);
  });

  it('show a note if there are no keys', async () => {
    const shown = await Shown.open(await leaderless());
    await shown.type('2');
    await expect.poll(() => shown.text).toContain('no keys yet');
  });

  it('are looked up by key, as on the ring', async () => {
    const desk = await leaderless({ registers });
    const shown = await Shown.open(desk);
    await shown.type('2/gone');
    expect(desk.controller.current()).toMatchObject({ key: 'gone', filter: '' });
  });
});

it('the details show a node as proposer and as acceptor', async () => {
  const inspection = { entries: [], lines: [{ timeMs: NOON_MS, text: 'recovered from disk', isBad: false }] };
  const shown = await Shown.open(await leaderless({ inspection }));
  await shown.type('\r');
  await expect.poll(() => shown.text).toContain('recovered from disk');
  expect(shown.text).toContain('as proposer: 100 operations chosen in 104 rounds, 90 without a prepare');
  expect(shown.text).toContain('as acceptor: 220 promises, 210 acceptances, 6 rejections');
  expect(shown.text).not.toContain('ENTRIES');
});

it('L explains that there is no leadership to transfer', async () => {
  const desk = await leaderless();
  const shown = await Shown.open(desk, { rows: 50 });
  await shown.type('L');
  await expect.poll(() => shown.text).toContain('Paxos has no leader');
  expect(desk.actions.asked).toEqual([]);
  await shown.type('?');
  expect(shown.text).toMatch(/L +no effect: Paxos has no leader/);
});

it('the timeline shows ballot conflicts', async () => {
  const desk = await leaderless();
  const lost = { counter: 7, phase: 'accept', winner: { counter: 8, nodeId: 'n2' } };
  await desk.feed(event({ type: 'ballotConflict', node: 'n1', key: '\0visits', ...lost }));
  expect((await Shown.open(desk)).text).toContain('▲ n1 lost rounds to higher ballots from n2 (key visits)');
});
