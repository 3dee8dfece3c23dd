/**
 * SAVE and SHUTDOWN: both are rejected, with an error that names the alternative. Never allowed inside MULTI.
 */
import { type BinaryString, ErrorReply, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { SYNTAX_ERROR } from '../../store/errors.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { UsesServer } from '../context/server-context.js';

const NOTHING_TO_SAVE = new ErrorReply(
  'NOTSUPPORTED SAVE is not needed: every acknowledged write is already on the disks of a majority',
);
const NOT_SYNCED = new ErrorReply(
  'NOTSUPPORTED SAVE is not available: a majority has written every acknowledged write, but sync is off, so a power failure can lose some. Make a copy with "conclave backup"',
);
const NOT_STOPPED_BY_CLIENTS = new ErrorReply(
  'NOTSUPPORTED SHUTDOWN is not available to clients: stop a node with "conclave node stop", or the cluster with "conclave down"',
);
const NO_SHUTDOWN = new ErrorReply('ERR No shutdown in progress.');
const SHUTDOWN_OPTIONS: ReadonlySet<string> = new Set(['NOSAVE', 'SAVE', 'NOW', 'FORCE', 'ABORT']);

export const save: NodeBehaviour<UsesServer<'configuration'>> = {
  run: immediately(({ server: { configuration } }) =>
    configuration.skipsSync || configuration.sync === false ? NOT_SYNCED : NOTHING_TO_SAVE,
  ),
};

export const shutdown: NodeBehaviour = {
  run: immediately((_client, [, ...options]) => answerShutdown(options)),
};

function answerShutdown(options: readonly BinaryString[]): Reply {
  const names = new Set(options.map(upperCase));
  const isKnown = [...names].every((name) => SHUTDOWN_OPTIONS.has(name));
  if (!isKnown || (names.has('NOSAVE') && names.has('SAVE'))) return SYNTAX_ERROR;
  if (!names.has('ABORT')) return NOT_STOPPED_BY_CLIENTS;
  return names.size > 1 ? SYNTAX_ERROR : NO_SHUTDOWN;
}
