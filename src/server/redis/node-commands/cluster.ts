/** CLUSTER and ASKING, for clients that look for the leader of a key, and for tools that inspect a Redis Cluster. */

import { keySlot, SLOT_COUNT } from '../../../base/resp/key-slot.js';
import {
  type BinaryString,
  ErrorReply,
  isError,
  MapReply,
  OK,
  type Reply,
  VerbatimReply,
} from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { shardOfSlot } from '../../../contracts/shards/slots.js';
import type { Answer } from '../../replica/contract/engine.js';
import { singleCommand } from '../../store/command.js';
import { parseInteger } from '../../store/commands/integers.js';
import { COUNT_KEYS_IN_SLOT_READ } from '../../store/commands/long-handlers.js';
import { NOT_AN_INTEGER } from '../../store/errors.js';
import {
  describeNodes,
  describeReplicas,
  describeShards,
  describeSlots,
  describeState,
} from '../cluster/describe-groups.js';
import { nodeHash } from '../cluster/node-hash.js';
import { catchUp, type WritingClient } from '../context/catch-up.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { Uses, Viewer } from '../context/server-context.js';
import { isRemote } from '../endpoint/identity.js';
import { noteListing } from '../shards/scan-coverage.js';
import { isRedirected } from '../shards/shard-scope.js';
import { Topology } from '../shards/topology.js';

type Caller = Viewer & Uses<'hasAskedForRoles' | 'isProbe' | 'shardScope' | 'stale', 'notes' | 'scheduler'>;

const INVALID_SLOT = new ErrorReply('ERR Invalid slot');
const INVALID_SLOT_OR_LIMIT = new ErrorReply('ERR Invalid slot or number of keys');

/** How clients of Redis Cluster find their masters. */
const DISCOVERY: ReadonlySet<string> = new Set(['SLOTS', 'SHARDS', 'NODES']);

/** The replica of the target then has the earlier writes, so it knows which keys of the next command exist. */
export const asking: NodeBehaviour<WritingClient & Uses<'hasSentAsking' | 'isExecuting', 'migrations'>> = {
  inTransaction: true,
  run: (client, _words, answer) => {
    client.hasSentAsking = !client.isExecuting;
    const imported = client.server.migrations.all.filter(
      ({ isImporting }) => isImporting && !client.isExecuting,
    );
    catchUp(
      client,
      imported.map(({ shard }) => shard),
      () => answer(OK),
    );
  },
};

export const clusterCommand: NodeBehaviour<Caller> = {
  inTransaction: true,
  run: (client, [, subcommand = '', argument = '', limit = ''], answer) => {
    const name = upperCase(subcommand);
    const { notes } = client.server;
    const topology = new Topology(client.server, client.endpoint);
    if (DISCOVERY.has(name) && !client.isTool) {
      client.hasAskedForRoles = true;
      if (!notes.has('cluster-in-use')) notes.write('cluster-in-use', 'yes');
      if (!isRemote(client)) noteListing(client.server, topology);
    }
    if (name === 'COUNTKEYSINSLOT') countKeysInSlot(client, argument, answer);
    else if (name === 'GETKEYSINSLOT') getKeysInSlot(client, argument, limit, answer);
    else answer(describe(client, topology, name, argument));
  },
};

function describe(client: Caller, topology: Topology, subcommand: string, argument: BinaryString): Reply {
  switch (subcommand) {
    case 'SLOTS':
      return describeSlots(client, topology);
    case 'SHARDS':
      return describeShards(client, topology);
    case 'NODES':
      return asText(client, describeNodes(client, topology));
    case 'INFO':
      return asText(client, describeState(topology));
    case 'REPLICAS':
    case 'SLAVES':
      return describeReplicas(client, topology, argument);
    case 'LINKS':
      return describeLinks(client);
    case 'MYID':
      return nodeHash(client, topology.myself.id);
    case 'MYSHARDID':
      return nodeHash(client, `shard ${shardNameOf(client, topology)}`);
    default:
      return keySlot(argument);
  }
}

/** The endpoint's probes expect a plain string. */
function asText({ isProbe }: Caller, text: string): Reply {
  return isProbe ? text : new VerbatimReply(text);
}

/** A master and its replicas have the same name, which outlasts a failover. A master without slots has one of its own. */
function shardNameOf({ server }: Caller, topology: Topology): string | number {
  const { id } = topology.myself;
  return server.engine.shards === null ? '' : (topology.served(id)[0]?.id ?? id);
}

/** A frame is held only until it is written, so a link has no more room than it uses. */
function describeLinks(client: Caller): Reply {
  const { members, myself } = new Topology(client.server);
  return client.server.information
    .links()
    .filter(({ peer }) => peer !== myself.id && members.some(({ id }) => id === peer))
    .map(
      ({ createdAtMs, direction, peer, unsentBytes }) =>
        new MapReply([
          ['direction', direction],
          ['node', nodeHash(client, peer)],
          ['create-time', createdAtMs],
          ['events', unsentBytes > 0 ? 'rw' : 'r'],
          ['send-buffer-allocated', unsentBytes],
          ['send-buffer-used', unsentBytes],
        ]),
    );
}

function countKeysInSlot(client: Caller, slotText: BinaryString, answer: Answer): void {
  const slot = parseInteger(slotText);
  if (slot === null) answer(NOT_AN_INTEGER);
  else if (slot < 0 || slot >= SLOT_COUNT) answer(INVALID_SLOT);
  else readSlot(client, [slotText], answer);
}

function getKeysInSlot(
  client: Caller,
  slotText: BinaryString,
  limitText: BinaryString,
  answer: Answer,
): void {
  const slot = parseInteger(slotText);
  const limit = parseInteger(limitText);
  if (slot === null || limit === null) answer(NOT_AN_INTEGER);
  else if (slot < 0 || slot >= SLOT_COUNT || limit < 0) answer(INVALID_SLOT_OR_LIMIT);
  else {
    readSlot(client, [slotText, limitText], (reply) => {
      // Under Paxos the limit applies to each page of keys.
      answer(Array.isArray(reply) ? reply.slice(0, Number(limit)) : reply);
    });
  }
}

/**
 * Visits the keys with a single read; `SCAN` would need many. Redis answers these commands also while its cluster is down, so a node
 * that has all keys falls back on its own copy if it finds no majority.
 */
function readSlot(client: Caller, words: readonly BinaryString[], answer: Answer): void {
  const command = singleCommand([COUNT_KEYS_IN_SLOT_READ, ...words]);
  const { engine } = client.server;
  if (isRedirected(client) && !servesSlot(client, Number(words[0]))) {
    answer(words.length === 1 ? 0 : []);
    return;
  }
  const hasAllKeys = engine.shards === null;
  engine.read(command, hasAllKeys && client.stale ? 'stale' : 'linearizable', (reply) => {
    if (hasAllKeys && isError(reply, 'CLUSTERDOWN')) engine.read(command, 'stale', answer);
    else answer(reply);
  });
}

function servesSlot({ server }: Caller, slot: number): boolean {
  const shard = shardOfSlot(slot, server.engine.shards?.all.length ?? 1);
  return new Topology(server).served().some(({ id }) => id === shard);
}
