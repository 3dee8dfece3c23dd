/** The screen of a cluster with injected faults, and while the user chooses a partition. */
import { describe, expect, it } from 'vitest';
import { textWidth } from '../../../../src/base/text/text-width.js';
import type { Observation } from '../../../../src/ui/dashboard/model/observation.js';
import { HEALTHY, report, reported } from '../cluster.js';
import { disturbances, split } from '../faults.js';
import { Desk } from '../hand-fed-source.js';
import { Shown } from './shown.js';

async function shown(
  nodes: number,
  links: Parameters<typeof disturbances>[1],
  faults: Parameters<typeof disturbances>[2] = {},
  screen: Parameters<typeof Shown.open>[1] = {},
): Promise<Shown> {
  const desk = new Desk({ nodes });
  await desk.feed(...disturbances(nodes, links, faults));
  return Shown.open(desk, screen);
}

const banner = async (...options: Parameters<typeof shown>): Promise<string> =>
  (await shown(...options)).lines[1]?.trim() ?? '';

describe('the banner', () => {
  it('names a partition with its groups', async () => {
    expect(await banner(5, split('n1,n2', 'n3,n4,n5'))).toBe(
      'Partition: n1,n2 | n3,n4,n5. n1 is cut off, and cannot commit.',
    );
    expect(await banner(4, split('n1,n2', 'n3,n4'))).toBe(
      'Partition: n1,n2 | n3,n4. No quorum: no group has a majority.',
    );
  });

  it('names cut, slow and lossy links by direction', async () => {
    expect(await banner(3, { 'n1>n2': 'cut', 'n1>n3': 'cut' })).toBe(
      'Cut: n1 to n2,n3. n1 is cut off, and cannot commit.',
    );
    const bad = { 'n1>n3': 'slow', 'n2>n3': 'slow', 'n1>n2': 'lossy', 'n2>n1': 'lossy' } as const;
    expect(await banner(3, bad)).toBe('Slow: n1,n2 to n3. Lossy: n1 with n2.');
    const all = ['n1>n2', 'n2>n1', 'n1>n3', 'n3>n1', 'n2>n3', 'n3>n2'];
    expect(await banner(3, Object.fromEntries(all.map((link) => [link, 'slow'])))).toBe('Slow: all links.');
  });

  it('names a node that connects two groups by the links that are cut', async () => {
    expect(await banner(5, split('n1,n2', 'n4,n5'))).toBe('Cut: n1,n2 with n4,n5.');
  });

  it('names the faults of nodes once, but no links a second time', async () => {
    const full = ['disk is full'];
    const faults = { n1: full, n2: ['link to n3 delays messages by 10 ms', 'isolated', ...full] };
    expect(await banner(3, {}, faults)).toBe('n1,n2: disk is full.');
  });

  it('is cut at the edge of a narrow terminal', async () => {
    const links = split('n1,n2,n3,n4', 'n5,n6,n7,n8,n9');
    const text = await banner(9, links, { n5: ['clients get replies 100 ms later'] }, { columns: 60 });
    expect(text).toMatch(/^Partition: n1,n2,n3,n4 \| n5,n6,n7,n8,n9\. n5: .*…$/);
  });
});

describe('a node with a fault of its own', () => {
  const faults = { n2: ['disk is full', 'clock is 5 s ahead'] };

  it('shows what is faulty in the table, and everything in its details', async () => {
    const screen = await shown(3, {}, faults);
    expect(screen.lines[5]).toMatch(/n2 +! disk,clock +follower/);
    await screen.type('j\r');
    expect(screen.text).toMatch(/injected fault: disk is full\ninjected fault: clock is 5 s ahead/);
  });

  it('explains why a node does not answer', async () => {
    const desk = new Desk();
    const silent = { ...reported('n3', null), savedFaults: ['clients cannot connect'] };
    await desk.feed(...HEALTHY, silent as Observation);
    const screen = await Shown.open(desk);
    expect(screen.lines[1]).toBe(' n3: clients cannot connect.');
    expect(screen.lines[6]).toMatch(/n3 +\? no answer/);
    await desk.feed(reported('n3', report()));
    expect(screen.lines[1]).toMatch(/^\[1 overview\]/);
  });

  it('shows it in the picture, too', async () => {
    const screen = await shown(3, {}, faults, { columns: 120, rows: 40 });
    await screen.type('6');
    expect(screen.text).toMatch(/n2[\s\S]*! disk,clock[\s\S]*follower/);
  });
});

describe('the picture', () => {
  const picture = async (links: Parameters<typeof shown>[1], nodes = 3): Promise<string> => {
    const screen = await shown(nodes, links, {}, { columns: 120, rows: 50 });
    await screen.type('6');
    return screen.text;
  };

  it('says which direction of a link is faulty', async () => {
    const text = await picture({ 'n3>n2': 'cut', 'n2>n3': 'slow' });
    expect(text).toContain('≠ cut n3 to n2');
    expect(text).toContain('◔ slow n2 to n3');
  });

  it('shows one label without a direction if both directions have the same fault', async () => {
    expect((await picture({ 'n3>n2': 'cut', 'n2>n3': 'cut' })).match(/≠ cut( n| to)?/g)).toEqual(['≠ cut']);
  });

  it('shows the faults of a large cluster, too', async () => {
    const text = await picture({ 'n3>n6': 'cut', 'n6>n3': 'cut' }, 7);
    expect(text.match(/.*≠.*/g)).toEqual([
      expect.stringMatching(/^│n3 .*≠ cut ┄┄ n6$/),
      expect.stringMatching(/^│n6 .*≠ cut ┄┄ n3$/),
    ]);
  });
});

describe('the links view', () => {
  it('shows signs instead of words that do not fit', async () => {
    const screen = await shown(9, split('n1', 'n2,n3,n4,n5,n6,n7,n8,n9'), {}, { columns: 60, rows: 30 });
    await screen.type('3');
    expect(screen.lines[4]).toMatch(/^ {2}n1 +─( +≠){8}$/);
  });
});

describe('choosing a partition', () => {
  it('marks the chosen nodes without colour, and explains the keys', async () => {
    const screen = await shown(3, {}, {}, { env: { NO_COLOR: '1' } });
    await screen.type('P3');
    expect(screen.lines.slice(3, 6).map((line) => line.slice(0, 9))).toEqual([
      '▸ [x] n1 ',
      '  [ ] n2 ',
      '  [x] n3 ',
    ]);
    expect(screen.lines.slice(-2)).toEqual([
      'Enter cuts n1,n3 off from n2.',
      'Space add/remove  Enter cut off  Esc cancel  Up Down select  1-9 n1-n9',
    ]);
    await screen.type('2');
    expect(screen.lines.at(-2)).toBe('Leave out at least one node: n1,n2,n3.');
    await screen.type('123');
    expect(screen.lines.at(-2)).toBe('Add a node to cut off: n1,n2,n3.');
  });

  it('leaves out keys that do not fit', async () => {
    const screen = await shown(3, {}, {}, { columns: 40 });
    await screen.type('P');
    expect(screen.lines.at(-1)).toBe('Space add/remove  Enter cut off');
  });

  it('marks the chosen nodes in the picture', async () => {
    const screen = await shown(3, {}, {}, { columns: 100, rows: 36 });
    await screen.type('6P2');
    for (const name of ['[x] n1', '[x] n2', '[ ] n3']) expect(screen.text).toContain(name);
  });

  it.each([
    [120, 36],
    [80, 24],
    [60, 20],
    [20, 6],
  ])('fits %d columns by %d rows in every view', async (columns, rows) => {
    const screen = await shown(9, split('n1,n2', 'n3,n4,n5,n6,n7,n8,n9'), {}, { columns, rows });
    for (const view of ['1', '2', '3', '4', '5', '6']) {
      await screen.type(`${view}P`);
      expect(screen.lines).toHaveLength(rows - 1);
      expect(Math.max(...screen.lines.map(textWidth))).toBeLessThanOrEqual(columns);
      await screen.type('q');
    }
  });
});
