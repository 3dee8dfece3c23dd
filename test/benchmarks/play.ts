/** Measures going back in a scenario of 200 steps, drawing included, and continuing differently from there. Goal: 100 ms for a step back. */
import { PlayKeys } from '../../src/ui/learn/play/play-keys.js';
import { PlaySession } from '../../src/ui/learn/play/play-session.js';
import { screenLines } from '../../src/ui/learn/play/screen-lines.js';
import { UNICODE } from '../../src/ui/terminal/glyphs.js';
import { parseScenario } from '../../src/verify/sim/scenario/language/parse-scenario.js';
import { summary, timed } from './harness.js';

const ROUNDS = 20;

const round = (at: number): string => `put k v${at}\ndeliver\ndrop\nget k --at n3\nduplicate\nsettle\n`;
const text = `nodes 5\ntimeout n1\nsettle\n${Array.from({ length: 33 }, (_, at) => round(at)).join('')}`;
const session = new PlaySession([], null);
await session.open({ name: 'long', scenario: parseScenario(text, 'long') });
const keys = new PlayKeys(session, () => {});
const press = (key: string): Promise<number> =>
  timed(async () => {
    await keys.press(key);
    screenLines(keys, { hasColours: true, glyphs: UNICODE }, { width: 160, height: 48 });
  });
await press('end');
const [back, onward]: [number[], number[]] = [[], []];
while (back.length < ROUNDS) {
  back.push(await press('left'));
  onward.push(await press('s'));
}
console.log(`a step back from step ${session.playing?.position}: ${summary(back, 'ms')}`);
console.log(`another last step: ${summary(onward, 'ms')}`);
