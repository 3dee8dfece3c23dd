/** Finds the etcd program on this machine. */
import { resolve } from 'node:path';
import { UserError } from '../../../base/errors/user-error.js';
import { findProgram, isExecutable } from '../../../base/system/programs.js';

/** `given`: a path; undefined: searches the path of `environment`. Returns an absolute path. Throws `ETCD_NOT_FOUND`. */
export function findEtcd(given: string | undefined, environment: NodeJS.ProcessEnv): string {
  const program = given === undefined ? findProgram('etcd', environment) : resolve(given);
  if (program !== null && isExecutable(program)) return program;
  throw new UserError(
    'ETCD_NOT_FOUND',
    program === null ? 'etcd is not installed.' : `${program} is not a program that you may run.`,
    'Install it (Debian and Ubuntu: apt install etcd-server; macOS: brew install etcd), or add its folder to PATH. "conclave up" also takes its path, as --etcd-binary.',
  );
}
