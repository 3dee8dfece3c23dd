/** The keys of `conclave play`, and the state of the screen that they change. */
import { errorMessage, UserError } from '../../../base/errors/user-error.js';
import type { Frame } from '../../../verify/sim/scenario/frame.js';
import { PROMPT_KEYS } from '../../dashboard/control/key-names.js';
import { QUIT } from '../../repl/prompt/loop.js';
import type { PromptState } from '../../repl/prompt/panel-editor.js';
import { pastedBy } from '../../terminal/key-input.js';
import { PlayPrompt } from './play-prompt.js';
import type { Playing, PlaySession } from './play-session.js';
import { ANSWER_KEYS } from './question-lines.js';

export const KEY_HELP: readonly (readonly [keys: string, effect: string])[] = [
  ['Enter, Right', 'step forward; End goes to the last step'],
  ['Left', 'step back; Home goes to the start'],
  [ANSWER_KEYS.join('  '), 'answer a question, and take the step that it asks about'],
  ['Up, Down', 'select a message in flight'],
  ['d  x  u', 'deliver, drop or duplicate that message'],
  ['s', 'settle: deliver messages until nothing changes any more'],
  ['1 to 9', 'select a node'],
  ['t  b', 'time that node out, or have it send heartbeats'],
  ['p  g', 'put or get at that node'],
  ['o', 'propose a value at that node, as in classic Paxos'],
  ['k', 'kill that node, or start it again'],
  ['i  h', 'cut that node off from the others; heal the network'],
  [':', 'type any line of a scenario, such as "pre-vote off"'],
  ['!', "switch the lesson's bug on or off, and stay at this step"],
  ['w', 'save the steps as a scenario'],
  ['r', 'drop your own steps, and return to the script'],
  ['Tab', 'switch between the picture and the transcript'],
  ['l  q', 'go to the list of scenarios; quit'],
];

const MOVES: Readonly<Record<string, number>> = {
  return: 1,
  right: 1,
  ' ': 1,
  left: -1,
  backspace: -1,
  home: -Infinity,
  end: Infinity,
};
const REQUEST_VERBS: Readonly<Record<string, string>> = { p: 'put', g: 'get', o: 'propose' };
const MESSAGE_VERBS: Readonly<Record<string, string>> = { d: 'deliver', x: 'drop', u: 'duplicate' };

export class PlayKeys {
  view: 'picture' | 'transcript' | 'help' = 'picture';
  /** The selected row of the list of scenarios. */
  choice = 0;
  node = 'n1';
  /** The selected one of the messages in flight. */
  message = 0;
  private readonly input = new PlayPrompt();
  /** The result of the last key, if the screen does not show it otherwise. */
  remark: { readonly text: string; readonly isError: boolean } | null = null;
  /** The key that drops unsaved steps if it is pressed again. */
  private warnedKey: string | null = null;

  constructor(
    readonly session: PlaySession,
    private readonly quit: () => void,
  ) {}

  /** Await one key before the next. */
  async press(key: string): Promise<void> {
    const { playing } = this.session;
    const isConfirmed = this.warnedKey === key;
    this.remark = null;
    this.warnedKey = null;
    try {
      if (playing !== null && this.prompt === null && pastedBy(key) !== null)
        this.input.open(':', this.runLine);
      if (playing === null) await this.inList(key);
      else if (this.prompt !== null) await this.input.press(key);
      else if (this.view === 'help') this.view = 'picture';
      else if (['q', 'l', 'r'].includes(key)) this.leave(key, playing.isSaved || isConfirmed);
      else if (key === '!') await this.switchBug(playing);
      else await this.inScenario(key, playing);
    } catch (error) {
      if (!(error instanceof UserError)) throw error;
      this.remark = { text: `${errorMessage(error)} ${error.hint ?? ''}`, isError: true };
    }
    const frame = this.session.playing?.frames[this.session.playing.position];
    this.message = Math.max(0, Math.min(this.message, (frame?.messages.length ?? 0) - 1));
    if (!frame?.nodes.some(({ id }) => id === this.node)) this.node = 'n1';
  }

  private async inList(key: string): Promise<void> {
    const { choices } = this.session;
    const chosen = choices[this.choice];
    if (key === 'q') this.quit();
    else if (key === 'return' && chosen !== undefined) await this.session.open(chosen);
    else if (key === 'up' || key === 'down')
      this.choice = (this.choice + (key === 'up' ? choices.length - 1 : 1)) % choices.length;
  }

  get prompt(): PromptState | null {
    return this.input.state;
  }

  private readonly runLine = async (line: string): Promise<void> => {
    if (QUIT.test(line)) this.leave('q', this.session.playing?.isSaved === true);
    else if (line !== '') await this.session.add(line);
  };

  private leave(key: string, isSure: boolean): void {
    if (!isSure) {
      this.warnedKey = key;
      this.say(`Your steps are not saved. Press w to save them, or ${key} again to drop them.`);
    } else if (key === 'q') this.quit();
    else if (key === 'l') this.session.playing = null;
    else if (!this.session.returnToScript()) this.say('You have not left the script.');
  }

  private async switchBug({ frames, position }: Playing): Promise<void> {
    await this.session.switchBug();
    if (frames[position]?.question && !this.session.playing?.frames[position]?.question)
      this.say('The question is about the correct code. Press ! again to return to it.');
  }

  private async inScenario(key: string, { frames, position }: Playing): Promise<void> {
    const frame = frames[position] as Frame;
    const steps = MOVES[key];
    const line = this.lineOf(key, frame);
    const choice = ANSWER_KEYS.indexOf(key);
    if (line !== null) await this.session.add(line);
    else if (frame.question?.choices[choice] !== undefined) this.session.answer(choice);
    else if (steps !== undefined) {
      if (!this.session.move(steps))
        this.say(
          steps < 0 ? 'This is the start.' : 'This is the last step. Continue by hand: ? lists the keys.',
        );
    } else if (key === 'up' || key === 'down') this.message += key === 'up' ? -1 : 1;
    else if (frame.nodes.some(({ id }) => id === `n${key}`)) this.node = `n${key}`;
    else this.changeScreen(key);
  }

  private changeScreen(key: string): void {
    const { input, runLine } = this;
    if (key in REQUEST_VERBS) input.open(':', runLine, `${REQUEST_VERBS[key]} `, ` --at ${this.node}`);
    else if (PROMPT_KEYS.includes(key)) input.open(':', runLine);
    else if (key === 'w')
      input.open('Save as:', async (name) =>
        this.say(`Saved. Play it with: ${await this.session.save(name)}`),
      );
    else if (key === '?') this.view = 'help';
    else if (key === 'tab') this.view = this.view === 'picture' ? 'transcript' : 'picture';
    else if (key !== 'escape')
      this.say(
        /^\d$/.test(key) ? `There is no node n${key}.` : 'That key does nothing here: ? lists the keys.',
      );
  }

  /** The line of a scenario that a key stands for; null if it stands for none. */
  private lineOf(key: string, { messages, nodes }: Frame): string | null {
    const { node } = this;
    const verb = MESSAGE_VERBS[key];
    if (verb === undefined) {
      const toggle = nodes.find(({ id }) => id === node)?.isUp ? 'kill' : 'start';
      const lines = {
        s: 'settle',
        h: 'heal',
        t: `timeout ${node}`,
        b: `heartbeat ${node}`,
        k: `${toggle} ${node}`,
        i: `partition ${node}`,
      };
      return lines[key as keyof typeof lines] ?? null;
    }
    const chosen = messages[this.message];
    if (chosen === undefined) return verb;
    const { from, kind, to } = chosen;
    const alike = messages.filter((each) => each.from === from && each.to === to && each.kind === kind);
    const nth = alike.indexOf(chosen) + 1;
    return `${verb} ${from} ${to} ${kind}${nth === 1 ? '' : ` --nth ${nth}`}`;
  }

  private say(text: string): void {
    this.remark = { text, isError: false };
  }
}
