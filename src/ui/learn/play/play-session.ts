/**
 * What the viewer of a scenario sees and does. Going back shows an earlier frame. An action of the viewer becomes one more line: it
 * replaces the rest of the scenario, which is then played again from its start.
 */
import { existsSync } from 'node:fs';
import { UserError, usageError } from '../../../base/errors/user-error.js';
import { withSource } from '../../../base/errors/wrong-value.js';
import { expandHome } from '../../../base/input/user-file.js';
import { writeTextFile } from '../../../base/output/write-text-file.js';
import { shellWord } from '../../../base/text/shell-word.js';
import { type Frame, isProblem, type Note } from '../../../verify/sim/scenario/frame.js';
import { checkRoomAfter, parseStatement } from '../../../verify/sim/scenario/language/parse-scenario.js';
import {
  beginningOf,
  isAction,
  type Scenario,
  scenarioText,
} from '../../../verify/sim/scenario/language/scenario.js';
import { playScenario } from '../../../verify/sim/scenario/play-scenario.js';
import type { NamedScenario } from './scenario-files.js';

interface Timeline {
  readonly scenario: Scenario;
  readonly frames: readonly Frame[];
}

export interface Playing extends Timeline {
  readonly name: string;
  readonly position: number;
  /** The scenario as it was opened. */
  readonly script: Timeline;
  /** The last frame that is still that of the script; null if the viewer has added nothing. */
  readonly leftAt: number | null;
  readonly isSaved: boolean;
  /** The viewer's choice for each question, by the position at which it is asked. Only the script has questions. */
  readonly guesses: ReadonlyMap<number, number>;
}

export class PlaySession {
  /** Null while the viewer chooses from the list. */
  playing: Playing | null = null;
  /** The planted bug that is switched on. */
  bug: string | null;
  private readonly savedFiles = new Set<string>();

  constructor(
    readonly choices: readonly NamedScenario[],
    private readonly givenBug: string | null,
  ) {
    this.bug = givenBug;
  }

  /** The bug from the command line, or else the first that the scenario exposes. */
  get switchableBug(): string | null {
    return this.givenBug ?? this.playing?.script.scenario.exposes[0] ?? null;
  }

  /** Up to the step that is shown. */
  get seenProblems(): readonly Note[] {
    const { frames = [], position = 0 } = this.playing ?? {};
    return frames.slice(0, position + 1).flatMap(({ notes }) => notes.filter(isProblem));
  }

  /** Throws a usage error if one of its lines cannot be played. */
  async open({ name, scenario }: NamedScenario): Promise<void> {
    const frames = await framesOf(name, scenario, this.givenBug);
    this.bug = this.givenBug;
    this.playing = {
      name,
      scenario,
      frames,
      position: 0,
      script: { scenario, frames },
      leftAt: null,
      isSaved: true,
      guesses: new Map(),
    };
  }

  /** Plays the same steps again, with the bug or without it. Throws a usage error and changes nothing if one is then impossible. */
  async switchBug(): Promise<void> {
    const { playing, switchableBug } = this;
    if (playing === null) return;
    if (switchableBug === null)
      throw usageError(
        'USAGE',
        'This scenario has no bug to switch on.',
        'Start play with --bug NAME; "conclave sim bugs" lists the names.',
      );
    const bug = this.bug === null ? switchableBug : null;
    const source = bug === null ? 'Without the bug' : 'With the bug';
    const script = { ...playing.script, frames: await framesOf(source, playing.script.scenario, bug) };
    const frames = playing.leftAt === null ? script.frames : await framesOf(source, playing.scenario, bug);
    this.bug = bug;
    this.playing = { ...playing, script, frames };
  }

  /** Returns false if there is no frame in that direction. */
  move(steps: number): boolean {
    const { playing } = this;
    if (playing === null) return false;
    const position = Math.max(0, Math.min(playing.frames.length - 1, playing.position + steps));
    this.playing = { ...playing, position };
    return position !== playing.position;
  }

  /** Keeps the viewer's choice for the question that is shown, and takes the step that answers it. */
  answer(choice: number): void {
    const { playing } = this;
    if (playing === null) return;
    this.playing = { ...playing, guesses: new Map(playing.guesses).set(playing.position, choice) };
    this.move(1);
  }

  /** Throws a usage error and changes nothing if the line is wrong, or impossible at this step. */
  async add(text: string): Promise<void> {
    const { playing } = this;
    if (playing === null) return;
    const { leftAt, position } = playing;
    const beginning = beginningOf(playing.scenario, position);
    checkRoomAfter(beginning.statements);
    const line = (beginning.statements.at(-1)?.line ?? 0) + 1;
    const statement = parseStatement(text.trim(), line, beginning.engine);
    const scenario = { ...beginning, statements: [...beginning.statements, statement] };
    const { frames, stop } = await playScenario(scenario, this.bug, undefined, line);
    if (stop !== null) throw stop.error;
    const next = isAction(statement) ? position + 1 : position;
    this.playing = {
      ...playing,
      scenario,
      frames,
      position: next,
      leftAt: Math.min(leftAt ?? position, position),
      isSaved: false,
    };
  }

  /** Drops the viewer's own steps. Returns false if there are none. */
  returnToScript(): boolean {
    const { playing } = this;
    if (playing === null || playing.leftAt === null) return false;
    const position = Math.min(playing.position, playing.leftAt);
    this.playing = { ...playing, ...playing.script, position, leftAt: null, isSaved: true };
    return true;
  }

  /** Returns the command that plays the file. It replaces only a file that it has written itself. */
  async save(typed: string): Promise<string> {
    const file = expandHome(typed);
    const { bug, playing } = this;
    if (playing === null || file === '')
      throw usageError('USAGE', 'Nothing was saved.', 'Give the name of a file.');
    if (existsSync(file) && !this.savedFiles.has(file))
      throw new UserError('FILE_FAILED', `${file} already exists.`, 'Choose another name.');
    const flag = bug === null ? '' : ` --bug ${bug}`;
    await writeTextFile(
      file,
      `${bug === null ? '' : `# Made with${flag}.\n`}${scenarioText(playing.scenario)}`,
    );
    this.savedFiles.add(file);
    this.playing = { ...playing, isSaved: true };
    return `conclave play ${shellWord(/^\/|^[^-].*[./]/.test(file) ? file : `./${file}`)}${flag}`;
  }
}

async function framesOf(source: string, scenario: Scenario, bug: string | null): Promise<readonly Frame[]> {
  const { frames, stop } = await playScenario(scenario, bug);
  if (stop !== null) throw withSource(`${source}, line ${stop.line}`, stop.error);
  return frames;
}
