/** `play --html`, as far as it needs no browser. */
import { linkSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { LocalClusters } from '../../../../src/cluster/local/local-clusters.js';
import { OutputFile } from '../../../../src/ui/cli/output-file.js';
import { checkPageFile, scenarioPage } from '../../../../src/ui/learn/play/page/scenario-page.js';
import { runPlay } from '../../../../src/ui/learn/play/run-play.js';
import { findScenario, scenarioPath } from '../../../../src/ui/learn/play/scenario-files.js';
import { playScenario } from '../../../../src/verify/sim/scenario/play-scenario.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { collectingContext } from '../../cli/commands-in-process.js';

async function play(name: string | undefined, html: string, bug?: string) {
  const { context, outcome } = collectingContext(LocalClusters.of({ CONCLAVE_HOME: temporaryFolder() }));
  await runPlay(
    {
      name,
      html,
      bug,
      text: false,
      isJson: true,
      chooseOutput: (file, kind) => OutputFile.choose(file, kind, context),
    },
    context,
  );
  return { ...outcome(), page: readFileSync(html, 'utf8') };
}

function scenarioFile(text: string): string {
  const file = join(temporaryFolder(), 'mine.txt');
  writeFileSync(file, text);
  return file;
}

describe('the page of a scenario', () => {
  it('has the steps of the JSON, and the violation of a bug', async () => {
    const { code, page, stdout } = await play(
      'figure-8',
      join(temporaryFolder(), 'page.html'),
      'commit-old-term',
    );
    const steps: { step: string | null }[] = JSON.parse(String(stdout)).steps;
    expect(page.match(/(?<=<h2>)[^<]*/g)).toEqual(steps.map(({ step }) => step ?? 'Start'));
    expect(page).toContain('VIOLATED');
    expect(code).toBe(1);
  });

  it('comes with JSON that has the question before its step, and the answer at it', async () => {
    const file = scenarioFile('ask Who?\nwrong n2\nright n1\nbecause It is first.\ntimeout n1\n');
    expect(JSON.parse(String((await play(file, `${file}.html`)).stdout)).steps).toMatchObject([
      { question: { text: 'Who?', choices: ['n2', 'n1'] }, answer: null },
      { question: null, answer: { index: 1, text: 'n1', explanation: 'It is first.' } },
    ]);
  });

  it.each(['engine raft\ntimeout n1\nsettle', 'engine paxos'])('keeps text as text: %j', async (start) => {
    const file = scenarioFile(
      `title <u>title\nsource <u>source\n${start}\nput <u>k <u>v --at n1\nexplain <u>why\nask <u>what\nright <u>this\nwrong <u>that\nbecause <u>so\nsettle\n`,
    );
    const { page } = await play(file, `${file}.html`);
    expect(page).not.toContain('<u>');
    for (const text of ['title', 'source', 'k', 'v', 'why', 'what', 'this', 'that', 'so'])
      expect(page).toContain(`&lt;u&gt;${text}`);
  });

  it.each([
    [undefined, 'Chosen: color = blue'],
    ['promise-not-kept', '2 values are chosen for color: red and blue'],
  ])('ends with all that is chosen, with the bug %s', async (bug, caption) => {
    const { page } = await play('paxos-livelock', join(temporaryFolder(), 'page.html'), bug);
    expect(page.split('<template>').at(-1)).toContain(caption);
  });

  it('shows commands, progress, cut links and a change of voters', async () => {
    const file = scenarioFile('timeout n1\nsettle\nput x 1\nsettle\npartition n1\nremove n3\n');
    const slide = (await play(file, `${file}.html`)).page.split('<template>').at(-1) ?? '';
    const text = slide.replaceAll(/(<[^>]*>)+/g, ' ');
    expect(text).toMatch(/n2 1 n1 \d 2 1 1 x=1 n3/);
    expect(text).toContain('old n1 n2 n3 and new n1 n2 (joint)');
    expect(slide.match(/class="cut"/g)).toHaveLength(2);
  });

  it('never overwrites the scenario', async () => {
    const file = scenarioFile('timeout n1\n');
    symlinkSync(file, `${file}.soft`);
    linkSync(file, `${file}.hard`);
    for (const suffix of ['', '.soft', '.hard'])
      await expect(play(file, file + suffix)).rejects.toThrow('would overwrite');
    expect(readFileSync(file, 'utf8')).toBe('timeout n1\n');
    expect(() => checkPageFile(scenarioPath('election'), 'election')).toThrow('would overwrite');
  });

  it.each([
    [undefined, 'page.html', 'needs a scenario'],
    ['election', '.', 'is a folder'],
    ['election', 'missing/page.html', 'Cannot write'],
  ])('refuses %s --html %s', async (name, file, message) => {
    const folder = temporaryFolder();
    await expect(play(name, join(folder, file))).rejects.toThrow(message);
    expect(readdirSync(folder)).toEqual([]);
  });

  it('has a limited size', async () => {
    const named = findScenario(scenarioFile('timeout n1\n'));
    const { frames } = await playScenario(named.scenario, null, async () => undefined);
    const wordy = frames.map((frame) => ({ ...frame, explanation: 'x'.repeat(1e7) }));
    expect(() => scenarioPage(named, null, wordy)).toThrow('more than 20 MB');
  });
});
