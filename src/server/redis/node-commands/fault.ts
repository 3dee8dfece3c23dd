/**
 * FAULT ISOLATE | LINK … | DISK … | CLOCK … | CLIENT … | EVICTED … | HEAL | LIST | HELP: begins, ends and lists the injected faults of
 * this node.
 */

import { errorMessage } from '../../../base/errors/user-error.js';
import { type BinaryString, ErrorReply, OK, type Reply, SimpleString } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { idsMeantBy } from '../../../contracts/faults/fault-ids.js';
import { hasEffect } from '../../../contracts/faults/link-rule.js';
import { describeNodeFault, type LinkDirection } from '../../../contracts/faults/node-fault.js';
import type { SavedFault } from '../../../contracts/faults/saved-fault.js';
import { SYNTAX_ERROR } from '../../store/errors.js';
import { immediately, type NodeBehaviour } from '../context/node-command.js';
import type { ServerContext, UsesServer } from '../context/server-context.js';
import { linkRuleOf, splitDuration } from './fault-arguments.js';
import { isolationOf, type Link, linkFaultOf, OWN_FAULTS, slotEndOf } from './fault-description.js';

type Server = Pick<ServerContext, 'configuration' | 'faults' | 'information'>;

const HELP: readonly string[] = [
  'FAULT ISOLATE [FOR milliseconds]: drop every message to and from the peers of this node.',
  'FAULT LINK peer IN|OUT|BOTH rule [FOR milliseconds]: disturb messages from a peer, to it, or both. * means all peers.',
  '  The rules are:',
  '  CUT: drop every message.',
  '  DROP probability: drop some messages.',
  '  DUPLICATE probability: deliver some messages twice.',
  '  DELAY milliseconds [JITTER milliseconds]: delay messages but keep their order; jitter adds up to that much.',
  '  REORDER milliseconds: delay each message by a random time up to this, so that messages overtake each other.',
  '  THROTTLE bytes: limit the link to this many bytes per second.',
  '  A rule replaces the earlier one of its kind. Rules of different kinds add up.',
  'FAULT LINK peer IN|OUT|BOTH HEAL: remove the rules that FAULT LINK has given this link.',
  'FAULT DISK SLOW milliseconds|FULL|FAILING [FOR milliseconds]: slow down the disk of this node, or let it be full or fail.',
  'FAULT CLOCK SHIFT milliseconds|DRIFT rate [FOR milliseconds]: set the clock of this node wrong, or change its speed.',
  'FAULT CLIENT DELAY milliseconds|CUT|RESET|REFUSE|HALF-OPEN [FOR milliseconds]: disturb the clients of this node.',
  'FAULT EVICTED count: add to evicted_keys in INFO, as "conclave fault evict" does.',
  'FAULT HEAL [id]: end all faults of this node, or one.',
  'FAULT LIST: list the faults of this node: id, effect and time left.',
  'A fault lasts until it is healed or its time is over, even if the node restarts.',
];

const DIRECTIONS: ReadonlyMap<string, readonly LinkDirection[]> = new Map([
  ['IN', ['in']],
  ['OUT', ['out']],
  ['BOTH', ['out', 'in']],
]);
const ALL_PEERS_NAME = '*';

export const fault: NodeBehaviour<UsesServer<keyof Server | 'engine' | 'scheduler' | 'statistics'>> = {
  run: immediately(({ server }, [, subcommand = '', ...words]) => {
    const name = upperCase(subcommand);
    if (OF_OWN_DATA.has(name) && server.engine.memory === null) return NO_OWN_DATA;
    switch (name) {
      case 'ISOLATE':
        return isolate(server, words);
      case 'LINK':
        return changeLink(server, words);
      case 'DISK':
      case 'CLOCK':
      case 'CLIENT':
        return disturbNode(server, subcommand, words);
      case 'EVICTED':
        if (!/^\d{1,15}$/.test(words[0] ?? '')) return SYNTAX_ERROR;
        server.statistics.evictedKeys += Number(words[0]);
        return OK;
      case 'HEAL':
        return heal(server, words);
      case 'LIST':
        return server.faults.inForce.map((fault) => describe(fault, server.scheduler.wallMs()));
      default:
        return HELP.map((line) => new SimpleString(line));
    }
  }),
};

const OF_OWN_DATA: ReadonlySet<string> = new Set(['ISOLATE', 'LINK', 'DISK', 'CLOCK']);
const NO_OWN_DATA = new ErrorReply(
  'NOTSUPPORTED this node is a gateway to etcd, which has its own links, disks and clocks. Pause the node instead',
);

function isolate(server: Server, words: readonly BinaryString[]): Reply {
  const timed = splitDuration(words);
  if (timed instanceof ErrorReply) return timed;
  if (timed.words.length > 0) return SYNTAX_ERROR;
  const isolation = isolationOf(server.configuration.nodeId);
  return change(() => server.faults.begin([isolation], timed.forMs));
}

function changeLink(
  { configuration, faults, information }: Server,
  [name = '', directions = '', ...words]: readonly BinaryString[],
): Reply {
  const peers = information.peers().map(({ id }) => id);
  if (name !== ALL_PEERS_NAME && !peers.includes(name)) {
    return new ErrorReply(`ERR unknown peer. Peers of this node: ${peers.join(', ')}`);
  }
  const peer = name === ALL_PEERS_NAME ? null : name;
  const links = DIRECTIONS.get(upperCase(directions))?.map((direction): Link => {
    return { node: configuration.nodeId, peer, direction };
  });
  if (links === undefined) return SYNTAX_ERROR;
  if (words.length === 1 && upperCase(words[0] ?? '') === 'HEAL') {
    const ends = links.map(slotEndOf);
    return change(() => faults.end(({ slot }) => ends.some((end) => slot.endsWith(end))));
  }
  const timed = splitDuration(words);
  if (timed instanceof ErrorReply) return timed;
  const rule = linkRuleOf(timed.words);
  if (rule instanceof ErrorReply) return rule;
  const begun = links.map((link) => linkFaultOf(link, rule));
  // A rule without effect just ends the earlier one.
  if (hasEffect(rule)) return change(() => faults.begin(begun, timed.forMs));
  return change(() => faults.end(({ slot }) => begun.some((fault) => fault.slot === slot)));
}

/** Its disk, its clock or its clients. */
function disturbNode(
  { configuration, faults }: Server,
  subcommand: BinaryString,
  words: readonly BinaryString[],
): Reply {
  const timed = splitDuration(words);
  if (timed instanceof ErrorReply) return timed;
  const [name = '', value, ...more] = timed.words;
  const make = OWN_FAULTS.get(upperCase(subcommand));
  if (make === undefined || more.length > 0) return SYNTAX_ERROR;
  const begun = make(configuration.nodeId, upperCase(name), value);
  return begun instanceof ErrorReply ? begun : change(() => faults.begin([begun], timed.forMs));
}

function heal({ faults }: Server, [id, ...more]: readonly BinaryString[]): Reply {
  if (more.length > 0) return SYNTAX_ERROR;
  if (id === undefined) return change(() => faults.end(() => true));
  const [meant] = idsMeantBy([id], faults.inForce);
  if (meant !== undefined) return change(() => faults.end((fault) => fault.id === meant));
  const ids = faults.inForce.map((fault) => fault.id);
  return new ErrorReply(`ERR unknown fault. Faults of this node: ${ids.join(', ') || 'none'}`);
}

/** The faults are files, which may not be writable. */
function change(act: () => void): Reply {
  try {
    act();
    return OK;
  } catch (error) {
    return new ErrorReply(`ERR the faults could not be saved: ${errorMessage(error)}`);
  }
}

/** For example `n1.1: link to n2 is cut, 10 s left`. */
function describe({ id, parts, untilMs }: SavedFault, wallMs: number): string {
  const seconds = untilMs === null ? null : Math.max(0, Math.ceil((untilMs - wallMs) / 1000));
  return `${id}: ${parts.map(describeNodeFault).join('; ')}${seconds === null ? '' : `, ${seconds} s left`}`;
}
