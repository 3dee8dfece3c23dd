import { describe, expect, it } from 'vitest';
import type { PeerMessage } from '../../../../../src/contracts/trace/peer-message.js';
import type { Observation } from '../../../../../src/ui/dashboard/model/observation.js';
import { pictureLines } from '../../../../../src/ui/dashboard/view/picture/picture-lines.js';
import { ASCII, type Glyphs, UNICODE } from '../../../../../src/ui/terminal/glyphs.js';
import { HEALTHY, NOON_MS, report, reported, stateAfter } from '../../cluster.js';

const request: PeerMessage = { type: 'requestVote', term: 4, preVote: false };

function sent(to: string, arrivesAfterMs: number | null): Observation {
  const arrivesMs = arrivesAfterMs === null ? null : NOON_MS + arrivesAfterMs;
  return { type: 'message', from: 'n1', to, timeMs: NOON_MS, arrivesMs, message: request };
}

function picture(observations: readonly Observation[], afterMs: number, glyphs: Glyphs = UNICODE): string {
  const moment = { timeMs: NOON_MS + afterMs, visibleMs: 400 };
  const theme = { hasColours: false, glyphs };
  const size = { width: 78, height: 14 };
  const lines =
    pictureLines(stateAfter(...observations), { selected: 'n1', group: null }, moment, theme, size) ?? [];
  return lines.map((line) => line.map(({ text }) => text).join('')).join('\n');
}

/** The columns at which a text occurs. */
const columnsOf = (text: string, label: string): readonly number[] =>
  text.split('\n').flatMap((line) => (line.includes(label) ? [line.indexOf(label)] : []));

describe('the picture', () => {
  it('shows role, term and votes of each node', () => {
    const campaign = { role: 'candidate' as const, term: 4, votesGranted: ['n1', 'n2'], votesRefused: [] };
    const text = picture([...HEALTHY, reported('n1', report(campaign))], 0);
    for (const words of ['n1', 'candidate', 'term 4', '●●·', 'n2', 'follower', 'term 3']) {
      expect(text).toContain(words);
    }
  });

  it('shows why a node does not take part', () => {
    const text = picture([...HEALTHY, reported('n2', null, 'crashed'), reported('n3', null, 'paused')], 0);
    expect(text).toContain('✗ crashed');
    expect(text).toContain('‖ paused');
  });

  it('moves a message from its sender to its receiver, and then removes it', () => {
    const observations = [...HEALTHY, sent('n2', 500)];
    const pictures = [50, 250, 450].map((afterMs) => picture(observations, afterMs));
    for (const text of pictures) expect(text).toContain('vote t4?');
    const [first = 0, second = 0, third = 0] = pictures.map((text) =>
      Math.max(...text.split('\n').map((line) => line.search(/[→↘]/))),
    );
    expect([first < second, second < third]).toEqual([true, true]);
    expect(picture(observations, 510)).not.toContain('vote t4?');
  });

  it('shows a message that took no time for at least a moment', () => {
    expect(picture([...HEALTHY, sent('n2', 0)], 200)).toContain('vote t4?');
    expect(picture([...HEALTHY, sent('n2', 0)], 401)).not.toContain('vote t4?');
  });

  const LOST = /✗[\s\S]*vote t4\?|vote t4\?[\s\S]*✗/;

  it('marks messages that the link loses, and messages to a node that is down', () => {
    expect(picture([...HEALTHY, sent('n2', null)], 300)).toMatch(LOST);
    const down = [...HEALTHY, reported('n2', null, 'paused'), sent('n2', 500)];
    expect(picture(down, 400)).not.toMatch(LOST);
    expect(picture(down, 550)).toMatch(LOST);
  });

  it('needs nothing but ASCII if the terminal has nothing else', () => {
    const text = picture([...HEALTHY, sent('n2', 500), sent('n3', 500)], 250, ASCII);
    expect(text).toMatch(/^[ -~\n]+$/);
    expect(columnsOf(text, 'vote t4?').length).toBeGreaterThan(0);
  });
});
