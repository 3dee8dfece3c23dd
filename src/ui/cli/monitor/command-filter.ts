/** Which commands `monitor` shows. A script or transaction counts with the keys, names and databases of its calls. */
import { usageError } from '../../../base/errors/user-error.js';
import { describedCommand } from '../../../base/resp/catalog/catalog.js';
import { keysIn } from '../../../base/resp/catalog/command-keys.js';
import { compileGlob } from '../../../base/resp/glob.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { patternBytes } from '../../../contracts/faults/command-rule.js';
import type { SeenCall, SeenCommand } from '../../../contracts/trace/seen-commands.js';
import { portText } from '../../terminal/call-text.js';

export interface CommandFilter {
  /** A glob for keys. */
  readonly match?: string | undefined;
  /** Names in upper case. */
  readonly commands?: readonly string[] | undefined;
  /** A glob for the name of the client, its address, or its port, as in `:5000`. */
  readonly client?: string | undefined;
  readonly db?: number | undefined;
  readonly errors?: boolean | undefined;
  readonly slowerThanMs?: number | undefined;
}

export function parseCommandNames(text: string): readonly string[] {
  const names = text.split(',').map((name) => name.trim());
  const unknown = names.find((name) => describedCommand(name) === undefined);
  if (unknown === undefined) return names.map(upperCase);
  throw usageError(
    'USAGE',
    `There is no Redis command ${unknown === '' ? 'without a name' : toPrintableText(unknown)}.`,
    'Example: --commands SET,DEL',
  );
}

/** A command must pass all conditions. */
export function compileFilter({
  client,
  commands,
  db,
  errors,
  match,
  slowerThanMs = 0,
}: CommandFilter): (seen: SeenCommand) => boolean {
  const isKey = match === undefined ? null : compileGlob(patternBytes(match));
  const isClient = client === undefined ? null : compileGlob(patternBytes(client));
  return (seen) => {
    if ((errors === true && !seen.isError) || seen.waitedMs - seen.blockedMs < slowerThanMs) return false;
    const { address, name } = seen.client;
    if (isClient !== null && ![name, address, portText(address)].some(isClient)) return false;
    const calls = allCalls(seen);
    if (db !== undefined && !calls.some(({ database }) => database === db)) return false;
    if (commands !== undefined && !calls.some(({ words }) => commands.includes(upperCase(words[0] ?? ''))))
      return false;
    return (
      isKey === null || seen.keys.some(isKey) || calls.slice(1).some((call) => keysIn(call.words).some(isKey))
    );
  };
}

function allCalls(call: SeenCall): readonly SeenCall[] {
  return [call, ...(call.calls ?? []).flatMap(allCalls)];
}
