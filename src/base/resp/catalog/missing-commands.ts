/** The commands of Redis and Valkey that conclave lacks, so that they are not mistaken for typos. */
import { closest } from '../../errors/did-you-mean.js';
import { upperCase } from '../upper-case.js';
import { COMMAND_NAMES } from './catalog.js';
import { MODULE_COMMANDS, MODULE_PATTERN } from './module-commands.js';

/** As COMMAND LIST of Redis 8.8 names them, which a test checks. A subcommand is listed only if conclave has its command. */
export const MISSING_COMMANDS: readonly string[] =
  `ARCOUNT ARDEL ARDELRANGE ARGET ARGETRANGE ARGREP ARINFO ARINSERT ARLASTITEMS ARLEN ARMGET ARMSET ARNEXT AROP ARRING
  ARSCAN ARSEEK ARSET BGREWRITEAOF BGSAVE DEBUG DUMP FAILOVER FCALL FCALL_RO HOTKEYS INCREX LASTSAVE LOLWUT MIGRATE MODULE
  PSYNC REPLCONF REPLICAOF RESTORE RESTORE-ASKING SLAVEOF SYNC TRIMSLOTS VADD VCARD VDIM VEMB VGETATTR VINFO
  VISMEMBER VLINKS VRANDMEMBER VRANGE VREM VSETATTR VSIM XACKDEL XCFGSET XDELEX XIDMPRECORD XNACK
  ACL|CAT ACL|DELUSER ACL|DRYRUN ACL|GENPASS ACL|GETUSER ACL|LIST ACL|LOAD ACL|LOG ACL|SAVE ACL|SETUSER
  CLUSTER|ADDSLOTS CLUSTER|ADDSLOTSRANGE CLUSTER|BUMPEPOCH CLUSTER|COUNT-FAILURE-REPORTS CLUSTER|DELSLOTS
  CLUSTER|DELSLOTSRANGE CLUSTER|FAILOVER CLUSTER|FLUSHSLOTS CLUSTER|FORGET CLUSTER|MEET CLUSTER|MIGRATION
  CLUSTER|REPLICATE CLUSTER|RESET CLUSTER|SAVECONFIG CLUSTER|SET-CONFIG-EPOCH CLUSTER|SETSLOT
  CLUSTER|SLOT-STATS CLUSTER|SYNCSLOTS
  FUNCTION|DELETE FUNCTION|DUMP FUNCTION|HELP FUNCTION|KILL FUNCTION|LIST FUNCTION|LOAD FUNCTION|RESTORE FUNCTION|STATS
  MEMORY|DOCTOR MEMORY|MALLOC-STATS MEMORY|PURGE SCRIPT|DEBUG`.split(/\s+/);

/** What COMMAND LIST of Valkey 9.1 adds to those. */
const OF_VALKEY = `CLUSTERSCAN COMMANDLOG DELIFEQ CLIENT|CAPA CLIENT|IMPORT-SOURCE SCRIPT|SHOW
  CLUSTER|CANCELSLOTMIGRATIONS CLUSTER|FLUSHSLOT CLUSTER|GETSLOTMIGRATIONS CLUSTER|MIGRATESLOTS`.split(/\s+/);

const MISSING: ReadonlySet<string> = new Set([...MISSING_COMMANDS, ...OF_VALKEY]);
const MISSING_PARENTS: ReadonlySet<string> = new Set(
  [...MISSING].flatMap((name) => name.split('|').slice(0, -1)),
);

/** The first word, or the first two, if they name something that Redis has and conclave lacks. Otherwise null. */
export function missingCommand([name = '', subcommand = '']: readonly string[]): string | null {
  const upper = upperCase(name);
  if (MISSING_PARENTS.has(upper))
    return MISSING.has(`${upper}|${upperCase(subcommand)}`) ? `${name} ${subcommand}` : null;
  return MISSING.has(upper) || MODULE_PATTERN.test(upper) ? name : null;
}

/** Like `missingCommand`, but in upper case, and null for a name that has only the prefix of a module. */
export function listedMissingCommand(words: readonly string[]): string | null {
  const missing = upperCase(missingCommand(words) ?? '');
  return MISSING.has(missing.replace(' ', '|')) || MODULE_COMMANDS.has(missing) ? missing : null;
}

/** `missing` comes from `missingCommand`. The text lacks its last full stop. */
export function notSupported(missing: string): string {
  const modules = MODULE_PATTERN.test(upperCase(missing))
    ? ". It has none of the commands of Redis's modules"
    : '';
  return `conclave does not support the Redis command "${missing}"${modules}`;
}

/** Null also if the word is closer to a missing command: DELEX in place of XDELEXX would delete a whole stream. */
export function closestCommand(word: string, candidates: readonly string[] = COMMAND_NAMES): string | null {
  const meant = closest(word, [...candidates, ...MISSING]);
  return meant !== null && MISSING.has(meant) ? null : meant;
}
