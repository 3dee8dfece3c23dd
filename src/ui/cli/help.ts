/**
 * oclif's help, with a page of its own for `conclave --help`. An unknown subcommand is a usage error: oclif alone would
 * show the help of the topic and exit with code 0.
 */

import type { Command } from '@oclif/core/command';
import { exit } from '@oclif/core/errors';
import type { Topic } from '@oclif/core/interfaces';
import { painterFor } from '../../base/text/paint.js';
import { idOfShortName } from './command-entry.js';
import { report, unknownCommand } from './command-not-found.js';
import { EXIT_USAGE } from './error-report.js';
import { FittingHelp } from './fitting-help.js';
import { splitGlobalFlags } from './flags/global-flags.js';
import { FIRST_PAGES, pagesOf } from './manual-pages.js';
import { formatRootHelp, SHORT_PAGE, WHOLE_PAGE } from './root-help.js';

export default class ConclaveHelp extends FittingHelp {
  override async showHelp(argv: string[]): Promise<void> {
    const { flags, others } = splitGlobalFlags(process.argv.slice(2));
    const typed = others.filter((word) => !word.startsWith('-'));
    const words = typed[0] === 'help' ? typed.slice(1) : typed;
    const known = this.visibleCommands.map((command) => command.id);
    const [topic = '', subcommand = ''] = words;
    const action = idOfShortName(topic);
    if (action !== null) return this.showCommandHelp(this.config.findCommand(action, { must: true }));
    const isTopic = known.some((id) => id.startsWith(`${topic}:`)) && !known.includes(topic);
    const asksForHelp = others.some((word) => ['help', '--help', '-h'].includes(word));
    if (isTopic && !asksForHelp && (process.argv[3] ?? '-').startsWith('-'))
      return this.answerTopic(topic, known);
    const isUnknown =
      words.length > 0 &&
      (isTopic ? subcommand !== '' && !known.includes(`${topic}:${subcommand}`) : !known.includes(topic));
    if (isUnknown) {
      // For redis-cli, -h names a host.
      const line = others[0] === '-h' && others.includes('-p') ? others : words;
      report(unknownCommand(line, known, [...line, ...flags.flat()]), process.argv.includes('--json'));
      exit(EXIT_USAGE);
    }
    await super.showHelp(argv);
  }

  /** A script would take a page of help for the answer. So, as in the REPL, a topic alone means its command `show`. */
  private async answerTopic(topic: string, known: readonly string[]): Promise<void> {
    if (known.includes(`${topic}:show`)) {
      await this.config.runCommand(`${topic}:show`, process.argv.slice(3));
      return;
    }
    const subcommands = known.flatMap((id) => (id.startsWith(`${topic}:`) ? id.slice(topic.length + 1) : []));
    report(
      {
        message: `"conclave ${topic}" needs a subcommand.`,
        hint: `Use one of: ${subcommands.join(', ')}\nTo see what they do: conclave ${topic} --help`,
      },
      process.argv.includes('--json'),
    );
    exit(EXIT_USAGE);
  }

  protected override async showRootHelp(): Promise<void> {
    const { pjson, topics } = this.config;
    const listed = [
      // Some commands of plugins have no summary.
      ...this.visibleCommands.map(({ id, summary, description = '' }) => ({
        id,
        summary: summary ?? description,
      })),
      ...topics.flatMap(({ name, description = '' }) =>
        name.includes(':') ? [] : { id: name, summary: description },
      ),
    ];
    const paint = painterFor(process.stdout, process.env);
    const isBare = splitGlobalFlags(process.argv.slice(2)).others.length === 0;
    const page = isBare ? SHORT_PAGE : WHOLE_PAGE;
    this.log(formatRootHelp(pjson.description ?? '', listed, paint, this.opts.maxWidth, page));
    if (!isBare) this.log(`\n${this.formatManual(FIRST_PAGES)}`);
  }

  override async showCommandHelp(command: Command.Loadable): Promise<void> {
    await super.showCommandHelp(command);
    this.log(this.formatManual(pagesOf(command.id)));
  }

  protected override async showTopicHelp(topic: Topic): Promise<void> {
    await super.showTopicHelp(topic);
    this.log(this.formatManual(pagesOf(topic.name)));
  }

  /** Without the summary, which oclif has already printed. */
  override formatCommand({ summary: _, flags, ...command }: Command.Loadable): string {
    const shown = Object.entries(flags).map(([name, flag]) => [name, withPlainUsage(flag)] as const);
    return super.formatCommand({ ...command, flags: Object.fromEntries(shown) });
  }

  private get visibleCommands() {
    return this.config.commands.filter((command) => !command.hidden);
  }
}

/**
 * `[--existing | --engine ENGINE | -n COUNT]` would say that --engine excludes -n, too. So a flag that excludes several
 * others has brackets of its own.
 */
function withPlainUsage({ exclusive = [], ...flag }: Command.Flag.Cached): Command.Flag.Cached {
  return exclusive.length === 1 ? { ...flag, exclusive } : flag;
}
