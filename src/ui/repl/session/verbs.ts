/** Finds the conclave command that a line starts with. */
import { describedCommand } from '../../../base/resp/catalog/catalog.js';
import { missingCommand } from '../../../base/resp/catalog/missing-commands.js';
import { type ClusterKind, fits, withFittingFlags } from '../../cli/cluster-fit.js';
import type { CommandEntry } from '../../cli/command-entry.js';
import type { CommandTable } from '../../cli/command-table.js';

export interface FoundVerb {
  readonly entry: CommandEntry;
  /** The number of words in its name. */
  readonly length: number;
}

/** Topics whose commands have short names: `kill n1` is `node kill n1`. */
const SHORT_TOPICS = ['leader', 'node'];
/** Commands of other topics that have a short name too. */
const SHORT_COMMANDS = ['ring lookup', 'fault isolate', 'fault partition', 'fault heal'];
/** The command of a topic that is used alone. */
const DEFAULT_COMMAND = 'show';

export class Verbs {
  /** The first words of commands with two words, such as `config`, `leader` and `node`. */
  readonly topics: readonly string[];
  /** Every word that a line can start with. */
  readonly firstWords: readonly string[];
  private readonly byName: ReadonlyMap<string, CommandEntry>;
  private readonly short = new Map<string, CommandEntry>();

  constructor(
    private readonly table: Pick<CommandTable, 'entries' | 'standalone'>,
    readonly cluster: ClusterKind = null,
  ) {
    this.byName = new Map(table.entries.map((entry) => [entry.name, entry]));
    const names = [...this.byName.keys()].map((name) => name.split(' '));
    this.topics = [
      ...new Set(names.flatMap(([topic = '', command]) => (command === undefined ? [] : topic))),
    ];
    for (const entry of table.entries) {
      const [topic = '', command] = entry.name.split(' ');
      const isShort = SHORT_TOPICS.includes(topic) || SHORT_COMMANDS.includes(entry.name);
      if (command === undefined || command === DEFAULT_COMMAND || !isShort) continue;
      if (!this.byName.has(command) && !this.topics.includes(command)) this.short.set(command, entry);
    }
    this.firstWords = [...new Set([...names.map(([first = '']) => first), ...this.short.keys()])].sort();
  }

  /** The commands and flags to suggest for a cluster. A line is still interpreted with all of them. */
  fitting(cluster: ClusterKind): Verbs {
    const entries = this.table.entries
      .filter(({ name }) => fits(name, cluster))
      .map((entry) => withFittingFlags(entry, cluster));
    return new Verbs({ entries, standalone: this.table.standalone }, cluster);
  }

  /** Puts the name of a conclave command in lower case, unless Redis has its first word too: then capitals mean Redis. */
  inLowerCase(words: readonly string[]): readonly string[] {
    const [first = '', second] = words.slice(0, 2).map((word) => word.toLowerCase());
    if (first === words[0] && second === words[1]) return words;
    if (describedCommand(first) !== undefined || missingCommand([first]) !== null) return words;
    if (second !== undefined && this.byName.has(`${first} ${second}`))
      return words.toSpliced(0, 2, first, second);
    return this.firstWords.includes(first) || this.isStandalone(first) ? words.with(0, first) : words;
  }

  /** Null if the line does not start with a conclave command. */
  find(words: readonly string[]): FoundVerb | null {
    const [first = '', second] = this.inLowerCase(words.slice(0, 2));
    const long = second === undefined ? undefined : this.byName.get(`${first} ${second}`);
    if (long !== undefined) return { entry: long, length: 2 };
    const plain = this.byName.get(first) ?? this.short.get(first);
    if (plain !== undefined) return { entry: plain, length: 1 };
    const usual = this.byName.get(`${first} ${DEFAULT_COMMAND}`);
    return usual !== undefined && (second === undefined || second.startsWith('-'))
      ? { entry: usual, length: 1 }
      : null;
  }

  /** Whether it is a command that needs the whole terminal. */
  isStandalone(name: string): boolean {
    return this.table.standalone.includes(name);
  }

  get entries(): readonly CommandEntry[] {
    return [...this.byName.values()];
  }

  /** The commands of a topic. */
  commandsOf(topic: string): readonly CommandEntry[] {
    return this.entries.filter((entry) => entry.name.startsWith(`${topic} `));
  }

  /** The short names and their commands. */
  get shortNames(): ReadonlyMap<string, CommandEntry> {
    return this.short;
  }
}
