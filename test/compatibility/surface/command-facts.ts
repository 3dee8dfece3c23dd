/** The commands, flags, error codes and keys of a project's file, in a built copy of conclave. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Command, Config } from '@oclif/core';

export async function commandsOf(root: string): Promise<readonly Command.Loadable[]> {
  return (await Config.load({ root, devPlugins: false, userPlugins: false })).commands;
}

/** An alias counts as much as a name. */
export function commandFacts(commands: readonly Command.Loadable[]): readonly string[] {
  return commands.flatMap(({ aliases, args, flags, hiddenAliases, id, strict }) => {
    const facts = [
      ...(strict === false ? ['takes any number of arguments'] : []),
      ...Object.values(args).flatMap((argument, place) => valueFacts(`argument ${place + 1}`, argument)),
      ...Object.entries(flags).flatMap(([name, flag]) => flagFacts(name, flag)),
    ];
    return [id, ...aliases, ...hiddenAliases].flatMap((name) => [
      name,
      ...facts.map((fact) => `${name} ${fact}`),
    ]);
  });
}

function flagFacts(name: string, flag: Command.Flag.Cached): readonly string[] {
  const letters = [flag.char ?? [], flag.charAliases ?? []].flat();
  const traits = [
    flag.type === 'boolean' ? 'is a switch' : 'takes a value',
    ...letters.map((letter) => `is also -${letter}`),
    ...(flag.type === 'boolean' && flag.allowNo ? ['can be negated'] : []),
    ...(flag.env === undefined ? [] : [`reads ${flag.env}`]),
    ...(flag.dependsOn ?? []).map((other) => `requires --${other}`),
  ];
  return [name, ...(flag.aliases ?? [])].flatMap((one) => [
    ...valueFacts(`--${one}`, flag),
    ...traits.map((trait) => `--${one} ${trait}`),
  ]);
}

interface Value {
  readonly required?: boolean | undefined;
  readonly multiple?: boolean | undefined;
  readonly options?: readonly string[] | undefined;
  readonly default?: unknown;
  readonly description?: string | undefined;
}

function valueFacts(name: string, value: Value): readonly string[] {
  // A default that the command applies itself is only in the help.
  const usual = value.default ?? /\(default: (\w+)\)/.exec(value.description ?? '')?.[1];
  return [
    name,
    ...(value.required === true && value.default === undefined ? [`requires ${name}`] : []),
    ...(value.multiple === true ? [`${name} can be repeated`] : []),
    ...(value.options ?? []).map((option) => `${name} accepts ${option}`),
    ...(usual === undefined ? [] : [`${name} defaults to ${JSON.stringify(usual)}`]),
  ];
}

interface KeySchema {
  readonly type?: string | readonly string[];
  readonly enum?: readonly string[];
  readonly anyOf?: readonly KeySchema[];
}

/** Another test keeps the JSON Schema equal to what conclave reads. */
export function projectKeyFacts(root: string): readonly string[] {
  const { properties } = JSON.parse(readFileSync(join(root, 'conclave.schema.json'), 'utf8'));
  const accepted = ({ anyOf = [], enum: options = [], type = [] }: KeySchema): readonly string[] => [
    ...[type].flat(),
    ...options.map((option) => `"${option}"`),
    ...anyOf.flatMap(accepted),
  ];
  return Object.entries<KeySchema>(properties).flatMap(([key, schema]) => [
    key,
    ...accepted(schema).map((value) => `${key} accepts ${value}`),
  ]);
}

export function sourceTexts(root: string): readonly string[] {
  return ['src', 'commands'].flatMap((folder) =>
    readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
      .filter((file) => /\.tsx?$/.test(file))
      .map((file) => readFileSync(join(root, folder, file), 'utf8')),
  );
}

const CODE =
  /(?<=(?:usage|User|Client)Error\(\s*'|code: ')(?!E[A-Z]+')[A-Z]+(?=')|(?<=')[A-Z]+(?:_[A-Z]+)+(?=')/g;

/** Words of the same form: environment variables, errors of Node.js, Redis commands, tokens of cjson, and a symbol of Jest. */
const NOT_A_CODE =
  /^(CONCLAVE|REDIS|COMPOSE|ERR|T)_|_RO$|^(NODE_OPTIONS|NODE_EXTRA_CA_CERTS|SPEC_OPTS|RETRY_TIMES|MAINT_NOTIFICATIONS|PORT_NUMBER|USER_NAME|ACL_USER(NAME)?|DB_(INDEX|NUMBER|NUM))$/;

/** Most errors are hard to cause, so their codes are read from the source: words such as NO_QUORUM, and all that an error is made with. */
export function errorCodes(root: string): readonly string[] {
  return sourceTexts(root)
    .flatMap((text) => text.match(CODE) ?? [])
    .filter((word) => !NOT_A_CODE.test(word));
}
