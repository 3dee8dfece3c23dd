/** Runs every conclave command from its source in this process. */
import { readdirSync } from 'node:fs';
import { join, parse } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Command } from '@oclif/core/command';
import { Config } from '@oclif/core/config';
import packageJson from '../../../package.json' with { type: 'json' };
import type { Clusters } from '../../../src/cluster/api/clusters.js';
import { LocalClusters } from '../../../src/cluster/local/local-clusters.js';
import type { Home } from '../../../src/cluster/local/registry/home.js';
import { BaseCommand } from '../../../src/ui/cli/base-command.js';
import { type CommandContext, processContext } from '../../../src/ui/cli/command-context.js';
import { type CommandTable, commandTableOf } from '../../../src/ui/cli/command-table.js';

const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
const FOLDER = join(ROOT, 'commands');

/** The output and exit code of a command. */
export interface CommandOutcome {
  readonly stdout: Buffer;
  readonly stderr: string;
  readonly code: number;
}

/** A context that collects the output of a command; nothing interrupts it. */
export function collectingContext(clusters: Clusters): {
  readonly context: CommandContext;
  readonly outcome: () => CommandOutcome;
} {
  let [code, stderr] = [0, ''];
  const chunks: Buffer[] = [];
  const write = (chunk: string | Uint8Array): void => {
    chunks.push(Buffer.from(chunk));
  };
  const context: CommandContext = {
    clusters,
    write,
    writeMessage: (text) => {
      stderr += text;
    },
    writeJson: (value) => write(`${JSON.stringify(value, null, 2)}\n`),
    paint: (_, text) => text,
    paintMessage: (_, text) => text,
    showsValues: false,
    showsTables: false,
    endsValues: false,
    database: 0,
    ownsTerminal: true,
    progressStream: null,
    setExitCode: (given) => {
      code = given;
    },
    interruption: null,
    interruptible: (work) => work(new AbortController().signal),
    withKeys: processContext.withKeys,
  };
  return { context, outcome: () => ({ stdout: Buffer.concat(chunks), stderr, code }) };
}

let config: Promise<Config> | null = null;
let table: Promise<CommandTable> | null = null;

/** Runs a command line; null if it needs its own process, like help and the REPL. */
export async function runInProcess(
  home: Home,
  argv: readonly string[],
  clusters?: Clusters,
): Promise<CommandOutcome | null> {
  const commands = await commandsInProcess();
  const isKnown = (words: string): boolean => commands.entries.some((entry) => entry.name === words);
  const name = [2, 1].map((count) => argv.slice(0, count).join(' ')).find(isKnown);
  if (name === undefined || argv.includes('--help')) return null;
  const { context, outcome } = collectingContext(
    clusters ?? LocalClusters.of({ CONCLAVE_HOME: home.folder }),
  );
  await commands.run(name, argv.slice(name.split(' ').length), context);
  return outcome();
}

export function commandsInProcess(): Promise<CommandTable> {
  table ??= configInProcess().then(commandTableOf);
  return table;
}

/** Loaded once for all tests of a worker. */
export function configInProcess(): Promise<Config> {
  config ??= loadConfig();
  return config;
}

async function loadConfig(): Promise<Config> {
  const files = readdirSync(FOLDER, { recursive: true, encoding: 'utf8' }).filter((file) =>
    file.endsWith('.ts'),
  );
  const { name, version } = packageJson;
  const plugin = {
    ...{ name, version, root: ROOT, type: 'core', isRoot: true, valid: true },
    ...{ pjson: packageJson, commands: await Promise.all(files.map(loadCommand)), topics: [], hooks: {} },
  };
  // Without a plugin, oclif would load the commands from dist.
  const plugins = new Map([[name, plugin]]) as never;
  const loaded = new Config({ root: ROOT, plugins, devPlugins: false, userPlugins: false });
  await loaded.load();
  return loaded;
}

/** The same data as in oclif.manifest.json. */
async function loadCommand(file: string): Promise<Command.Loadable> {
  const { default: command } = (await import(join(FOLDER, file))) as { default: Command.Class };
  const { dir, name } = parse(file);
  command.id = [...dir.split('/').filter((topic) => topic !== ''), name].join(':');
  const flags = named({ ...BaseCommand.baseFlags, ...command.flags });
  const { description, examples, id, summary } = command;
  const args = named(command.args);
  const { needsProcess } = command as unknown as typeof BaseCommand;
  return {
    ...{ args, description, examples, id, summary, flags, needsProcess },
    ...{ pluginName: packageJson.name, aliases: [], hiddenAliases: [], hidden: false },
    load: async () => command,
  } as unknown as Command.Loadable;
}

function named(parameters: Readonly<Record<string, object>>): Readonly<Record<string, object>> {
  return Object.fromEntries(Object.entries(parameters).map(([name, one]) => [name, { ...one, name }]));
}
