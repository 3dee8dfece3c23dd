/**
 * ADD | PROMOTE | DEMOTE | REMOVE | MEMBERS: the subcommands about members, which `RAFT`, `PAXOS` and `ETCD` have in common.
 * A change is answered once it is complete.
 */

import { type BinaryString, ErrorReply, MapReply, type Reply } from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import type { EngineName } from '../../../contracts/report/engines.js';
import type { EtcdStatus } from '../../../contracts/report/etcd-report.js';
import { writeFields } from '../../../contracts/report/fields.js';
import { MEMBER_FIELDS } from '../../../contracts/report/member-report.js';
import { withoutProxy } from '../../../contracts/report/membership.js';
import { reasonAgainstName } from '../../../contracts/report/node-names.js';
import type { RaftStatus } from '../../../contracts/report/raft-report.js';
import { reasonAgainstWeight } from '../../../contracts/shards/placement.js';
import { reasonAgainstZone, zoneNames } from '../../../contracts/zones/zones.js';
import { type MemberChange, memberRole, NO_CHANGE } from '../../../protocols/consensus/member-change.js';
import { membersOf } from '../../../protocols/consensus/quorum.js';
import type { Configuration, MemberAddress } from '../../../protocols/consensus/types.js';
import type { Answer, Engine } from '../../replica/contract/engine.js';
import { SYNTAX_ERROR } from '../../store/errors.js';

const GATEWAYS = new ErrorReply(
  'NOTSUPPORTED the nodes of this cluster are gateways. Change the members of etcd with "etcdctl member"',
);

/** For `RAFT HELP`, `PAXOS HELP` and `ETCD HELP`. */
export const MEMBER_HELP: Readonly<Record<EngineName, readonly string[]>> = {
  raft: [
    'RAFT ADD node host port peer-port [node host port peer-port ...] [WEIGHT weight] [ZONES zone,zone...]: add nodes that receive the data, but do not vote. A weight needs shards.',
    'RAFT PROMOTE node [node ...] [REPLACING|DEMOTING node [node ...]]: give nodes a vote, and remove or demote others in the same step.',
    'RAFT DEMOTE node [node ...]: take away the vote of nodes, which still receive the data.',
    'RAFT REMOVE node [node ...]: remove nodes for good.',
    'RAFT MEMBERS: the members with their roles and addresses, and the names of former members.',
  ],
  paxos: [
    'PAXOS ADD node host port peer-port [node host port peer-port ...] [ZONES zone,zone...]: connect new nodes. They serve clients, but store nothing and do not vote.',
    'PAXOS PROMOTE node [node ...] [REPLACING node [node ...]]: give nodes a vote and a copy of every key, and remove others in the same step.',
    'PAXOS REMOVE node [node ...]: remove nodes for good.',
    'PAXOS MEMBERS: the members with their roles and addresses, and the names of former members.',
  ],
  etcd: ['ETCD MEMBERS: the nodes of this cluster with their addresses. Each is a gateway to etcd.'],
};

const ADDRESS_ARGUMENTS = 4;
const PORT_MAX = 65_535;

/** Returns false if `subcommand` is not about members. */
export function answerAboutMembers(
  { isProbe }: { readonly isProbe: boolean },
  engine: Engine,
  subcommand: string,
  names: readonly BinaryString[],
  answer: Answer,
): boolean {
  if (subcommand === 'MEMBERS') {
    answer(describeMembers(isProbe ? engine.configuration : withoutProxy(engine.configuration)));
    return true;
  }
  const change = parseChange(subcommand, names, engine.configuration);
  if (change === undefined) return false;
  if (change instanceof ErrorReply) answer(change);
  else if (engine.changeMembers === null) answer(GATEWAYS);
  else {
    const refusal = refusalToPromote(change, engine.configuration);
    if (refusal === null) engine.changeMembers(change, answer);
    else answer(refusal);
  }
  return true;
}

export function leaderReply({ leader, term }: RaftStatus | EtcdStatus): Reply {
  return new MapReply([
    ['leader', leader],
    ['term', term],
  ]);
}

/** Undefined if the subcommand changes no members. */
function parseChange(
  subcommand: string,
  names: readonly BinaryString[],
  configuration: Configuration,
): MemberChange | ErrorReply | undefined {
  switch (subcommand) {
    case 'ADD':
      return parseZonedAddition(names, configuration);
    case 'PROMOTE':
      return parsePromotion(names);
    case 'DEMOTE':
      return { ...NO_CHANGE, demote: names };
    case 'REMOVE':
      return { ...NO_CHANGE, remove: names };
    default:
      return undefined;
  }
}

/** Both lists need a node: a replacement without a successor would only remove. */
function parsePromotion(names: readonly BinaryString[]): MemberChange | ErrorReply {
  const end = names.findIndex((name) => ['REPLACING', 'DEMOTING'].includes(upperCase(name)));
  if (end < 0) return { ...NO_CHANGE, promote: names };
  const [promote, others] = [names.slice(0, end), names.slice(end + 1)];
  if (promote.length === 0 || others.length === 0) return SYNTAX_ERROR;
  const isDemoting = upperCase(names[end] ?? '') === 'DEMOTING';
  return { ...NO_CHANGE, promote, ...(isDemoting ? { demote: others } : { remove: others }) };
}

/** A node without a zone, such as the proxy, can only be a learner of a cluster with zones. */
function parseZonedAddition(
  words: readonly BinaryString[],
  configuration: Configuration,
): MemberChange | ErrorReply {
  const hasZones = words.length > ADDRESS_ARGUMENTS && upperCase(words.at(-2) ?? '') === 'ZONES';
  const change = parseWeightedAddition(hasZones ? words.slice(0, -2) : words, configuration);
  if (!hasZones || change instanceof ErrorReply) return change;
  if (!isZoned(configuration)) return new ErrorReply('ERR this cluster has no zones');
  const zones = zoneNames(words.at(-1));
  const reason =
    zones.length === change.add.length ? zones.map(reasonAgainstZone).find(Boolean) : 'each node needs one';
  if (reason) return new ErrorReply(`ERR invalid zones: ${reason}`);
  return { ...change, add: change.add.map((address, at) => ({ ...address, zone: zones[at] })) };
}

function isZoned({ addresses }: Configuration): boolean {
  return addresses.some(({ zone }) => zone !== undefined);
}

function refusalToPromote({ promote }: MemberChange, configuration: Configuration): ErrorReply | null {
  const lacking = configuration.addresses.find(({ id, zone }) => promote.includes(id) && zone === undefined);
  if (lacking === undefined || !isZoned(configuration)) return null;
  return new ErrorReply(
    `ERR ${lacking.id} has no zone, so it cannot vote; remove it, and add a node with ZONES`,
  );
}

function parseWeightedAddition(
  words: readonly BinaryString[],
  configuration: Configuration,
): MemberChange | ErrorReply {
  const { placement, removed } = configuration;
  const hasWeight = words.length % ADDRESS_ARGUMENTS === 2 && upperCase(words.at(-2) ?? '') === 'WEIGHT';
  const change = parseAddition(hasWeight ? words.slice(0, -2) : words, [
    ...membersOf(configuration),
    ...removed,
  ]);
  if (!hasWeight || change instanceof ErrorReply) return change;
  if (placement === undefined)
    return new ErrorReply('ERR a weight needs shards: here, every node has every key');
  const weight = Number(words.at(-1));
  const reason = reasonAgainstWeight(weight);
  if (reason !== null) return new ErrorReply(`ERR ${reason}`);
  const weights = Object.fromEntries(change.add.map(({ id }) => [id, weight]));
  return { ...change, placement: { ...placement, weights } };
}

/** `taken`: the names of all present and former members. */
function parseAddition(words: readonly BinaryString[], taken: readonly string[]): MemberChange | ErrorReply {
  const add = parseAddresses(words);
  if (add === null) return SYNTAX_ERROR;
  const names = [...taken, ...add.map(({ id }) => id)];
  for (const { clientPort, id, peerPort } of add) {
    const reason = reasonAgainstName(id, names);
    if (reason !== null) return new ErrorReply(`ERR invalid name of a new node: ${reason}`);
    if (clientPort === peerPort) return new ErrorReply(`ERR ${id} needs two different ports`);
  }
  return { ...NO_CHANGE, add };
}

function parseAddresses(names: readonly BinaryString[]): readonly MemberAddress[] | null {
  if (names.length === 0 || names.length % ADDRESS_ARGUMENTS !== 0) return null;
  const addresses: MemberAddress[] = [];
  for (let place = 0; place < names.length; place += ADDRESS_ARGUMENTS) {
    const [id = '', host = '', clientPort = '', peerPort = ''] = names.slice(
      place,
      place + ADDRESS_ARGUMENTS,
    );
    if (id === '' || host === '' || !isPort(clientPort) || !isPort(peerPort)) return null;
    addresses.push({ id, host, clientPort: Number(clientPort), peerPort: Number(peerPort) });
  }
  return addresses;
}

function isPort(text: BinaryString): boolean {
  return /^\d{1,5}$/.test(text) && Number(text) >= 1 && Number(text) <= PORT_MAX;
}

function describeMembers(configuration: Configuration): Reply {
  const { addresses, placement, removed } = configuration;
  const weights = new Map(Object.entries(placement?.weights ?? {}));
  return [...membersOf(configuration), ...removed].map((id) => {
    const address = addresses.find((one) => one.id === id);
    return writeFields(MEMBER_FIELDS, {
      id,
      role: memberRole(configuration, id),
      host: address?.host ?? null,
      port: address?.clientPort ?? null,
      peerPort: address?.peerPort ?? null,
      weight: weights.get(id) ?? null,
      zone: address?.zone ?? null,
    });
  });
}
