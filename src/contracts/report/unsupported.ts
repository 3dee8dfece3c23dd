/**
 * How the nodes tell `dev` and `run` of the commands that they do not support. The reader creates or empties a file in the cluster's folder,
 * and the nodes add a line for each command that it does not name yet. Unlike a connection, the file costs an idle node nothing, and outlasts it.
 */

export const UNSUPPORTED_FILE = '.unsupported-commands';

/**
 * `missing`: no cluster has the command. `refused`: this cluster has refused what Redis accepts. `slots`: the keys are in several hash
 * slots. `ignored`: it was accepted, and has no effect. `differs`: it was accepted, and has another effect than in Redis.
 */
const KINDS = ['missing', 'refused', 'slots', 'ignored', 'differs'] as const;

export interface Unsupported {
  readonly kind: (typeof KINDS)[number];
  /**
   * In upper case, with its subcommand and without arguments, as in `FUNCTION LOAD`. `CONFIG SET` has the name of its setting,
   * and a missing option follows its command.
   */
  readonly command: string;
  /** Why it was refused, or what conclave does instead. It is empty for `missing` and `slots`. */
  readonly reason: string;
}

/** Those with the same subject are reported once. */
export function subjectOf({ command, kind }: Unsupported): string {
  return kind === 'slots' ? kind : command;
}

export function formatUnsupported({ command, kind, reason }: Unsupported): string {
  return `${kind}\t${command}\t${reason.replace(/\s/g, ' ')}\n`;
}

/** Leaves out an unfinished last line, and the kinds and fields that a later release may add. */
export function parseUnsupported(text: string): readonly Unsupported[] {
  const lines = text.split('\n').slice(0, -1);
  return lines.flatMap((line) => {
    const [first, command = '', reason = ''] = line.split('\t');
    const kind = KINDS.find((each) => each === first);
    return kind === undefined ? [] : { kind, command, reason };
  });
}
