/** The commands that disturb or rebuild a cluster. The dashboard's timeline names them above their effects. */

import { withoutPasswords } from '../../../base/text/url-passwords.js';
import { splitGlobalFlags } from '../../cli/flags/global-flags.js';

export interface ClusterChange {
  readonly cluster: string;
  /** The command by its whole name, as in `node kill leader`. */
  readonly text: string;
  /** A change is reported before it begins, and again if it fails. */
  readonly hasFailed: boolean;
}

const CHANGING =
  /^(?:node .+|fault (?!list$).+|leader (?!show$).+|up|down|upgrade|recover|snapshot|reset|restore|import|rewind)$/;

/** Null if the command changes no cluster, or only single keys. `cluster`: that of the session. */
export function clusterChangeOf(
  name: string,
  argv: readonly string[],
  cluster: string,
): ClusterChange | null {
  const isChanging = CHANGING.test(name) || (name === 'doctor' && argv.includes('--fix'));
  if (!isChanging || argv.includes('--dry-run')) return null;
  const { flags, others } = splitGlobalFlags(argv);
  const named = flags.map((flag) => /^(?:--cluster|-c)=?(.+)/.exec(flag.join('='))?.[1]).findLast(Boolean);
  return {
    cluster: named ?? cluster,
    text: withoutPasswords([name, ...others].join(' '), argv),
    hasFailed: false,
  };
}
