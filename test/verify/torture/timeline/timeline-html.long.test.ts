/** The page of a run, as a file. */
import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { RunOperation } from '../../../../src/verify/torture/run.js';
import type { Picture } from '../../../../src/verify/torture/timeline/picture.js';
import { timelineHtml } from '../../../../src/verify/torture/timeline/timeline-html.js';
import { busyRun, sampleRun, violatedRun } from './sample-run.js';

const run = sampleRun({ seed: 2, durationMs: 12_000 });

/** The text of a page as a reader sees it, without the timeline. */
function textOf(html: string): string {
  const [, body = ''] = html.split('<body>');
  return body
    .replaceAll(/<script.*?<\/script>/gs, '')
    .replaceAll(/<[^>]*>/g, ' ')
    .replaceAll('&gt;', '>')
    .replaceAll('&lt;', '<')
    .replaceAll(/\s+/g, ' ');
}

function pictureIn(html: string): Picture {
  const [, json = ''] = /<script type="application\/json" id="picture">(.*?)<\/script>/s.exec(html) ?? [];
  return JSON.parse(json);
}

it('needs no other file, and allows no connection', () => {
  const html = timelineHtml(run);
  expect(html).not.toMatch(/(src|href)=|@import|url\(/);
  const [, policy = ''] = /Content-Security-Policy" content="([^"]*)"/.exec(html) ?? [];
  expect(policy).toMatch(/^default-src 'none'; style-src 'sha256-[^']+'; script-src 'sha256-[^']+'; /);
  const [, script = ''] = /<script>(.*?)<\/script>/s.exec(html) ?? [];
  expect(policy).toContain(`script-src 'sha256-${createHash('sha256').update(script).digest('base64')}'`);
});

describe('the verdict', () => {
  it('is in plain words', () => {
    expect(textOf(timelineHtml(run))).toContain('✓ No violation found');
  });

  it('says why it is unknown', () => {
    const reason = 'The run was interrupted before the final reads.';
    const text = textOf(timelineHtml({ ...run, verdict: 'Unknown', reason }));
    expect(text).toContain('? No verdict');
    expect(text).toContain(reason);
  });

  it('explains a violation by what was possible, and by the faults at that time', () => {
    const text = textOf(timelineHtml(violatedRun()));
    expect(text).toContain('✗ 1 violation found');
    expect(text).toContain('GET k5 returned v2811 instead of v1908 or v2361');
    expect(text).toContain('client c8 sent GET k5 to n2 and got v2811');
    expect(text).toContain('The response misses SET k5 v1908 , which client c5 had sent to n1 at 3.0112 s');
    expect(text).toContain('Faults at that time: isolate leader (n2).');
    expect(text).toContain('Response in that state k5 is v1908 v1908 k5 is v2361 v2361');
    expect(text).toContain('c8 n2 GET k5 v2811, expected v2361');
  });

  it('describes findings without a place in the run', () => {
    const findings = [
      { type: 'replicas differ', message: 'n1 and n2 have other digests than n3.' },
      { type: 'node lost', node: 'n3', message: 'Its process ended with SIGABRT.' },
      { type: 'wrong final value', key: 'unused', message: 'It should be 1.' },
    ] as const;
    const html = timelineHtml({ ...run, verdict: 'Illegal', findings });
    for (const { message } of findings) expect(textOf(html)).toContain(message);
    expect(html).not.toContain('data-incident');
  });
});

it('is drawn without a leader, and without any operation', () => {
  const html = timelineHtml({ ...run, endedMs: 0, operations: [], leaders: [], faults: [] });
  expect(html).not.toContain('id="leaders"');
});

describe('text from clients', () => {
  const attack = '</script><script>alert(1)</script><img src=x onerror=alert(2)>"\'&<!--';
  const binary = Array.from({ length: 256 }, (_, byte) => String.fromCharCode(byte)).join('');
  const operation: RunOperation = {
    ...{ client: attack, node: attack, invokedMs: 1, endedMs: 2, outcome: 'acknowledged' },
    command: { kind: 'single', words: ['GETSET', attack, binary] },
    response: attack,
  };
  const html = timelineHtml({
    ...{ ...run, nodes: [attack], operations: [operation], verdict: 'Illegal', reason: attack },
    faults: [{ text: attack, nodes: [attack], fromMs: 0, untilMs: 1 }],
    leaders: [{ leader: attack, term: 1, fromMs: 0, untilMs: 1 }],
    findings: [
      { type: 'wrong final value', key: attack, message: attack },
      { type: 'node lost', node: attack, message: attack },
    ],
  });

  it('cannot add an element to the page', () => {
    expect(html.match(/<script/g)).toHaveLength(2);
    expect(html.match(/<\/script/g)).toHaveLength(2);
    expect(html).not.toMatch(/<img|<!--/);
  });

  it('is shown as it was, with escapes for bytes that are not text', () => {
    const [[, , , , , command = '', response = ''] = []] = pictureIn(html).operations;
    expect(response).toBe(attack);
    expect(command).toContain('\\x00\\x01');
  });
});

it('stays below 5 MB, and says what it leaves out', () => {
  const busy = busyRun(30_000, 100);
  const words = ['SET', 'key', '\u0000<é'.repeat(50)];
  const long = busy.operations.map(
    (operation): RunOperation => ({ ...operation, command: { kind: 'single', words } }),
  );
  const html = timelineHtml({ ...busy, operations: long });
  expect(Buffer.byteLength(html)).toBeLessThan(5_000_000);
  const drawn = pictureIn(html).operations.length;
  expect(textOf(html)).toContain(`${drawn.toLocaleString('en')} of 30,000 operations are drawn one by one`);
});
