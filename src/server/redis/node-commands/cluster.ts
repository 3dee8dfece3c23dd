/** CLUSTER and ASKING, for clients that look for the leader of a key, and for tools that inspect a Redis Cluster. */

import { keySlot, SLOT_COUNT } from '../../../base/resp/key-slot.js';
import {
  type BinaryString,
  ErrorReply,
  isError,
  MapReply,
  OK,
  type Reply,
} from '../../../base/resp/reply.js';
import { upperCase } from '../../../base/resp/upper-case.js';
import { isLedReport } from '../../../contracts/report/engines.js';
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
import { canServe, epochOf, masterFirst, nodeHash, type SlotGroup } from '../cluster/masters.js';
import { catchUp, type WritingClient } from '../context/catch-up.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { Uses, Viewer } from '../context/server-context.js';
import { isRemote } from '../endpoint/identity.js';
import { Topology } from '../shards/topology.js';

type Caller = Viewer & Uses<'stale', 'notes'>;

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
    if (DISCOVERY.has(name) && !client.isTool && !notes.has('cluster-in-use'))
      notes.write('cluster-in-use', 'yes');
    if (name === 'COUNTKEYSINSLOT') countKeysInSlot(client, argument, answer);
    else if (name === 'GETKEYSINSLOT') getKeysInSlot(client, argument, limit, answer);
    else answer(describe(client, name, argument));
  },
};

function describe(client: Caller, subcommand: string, argument: BinaryString): Reply {
  switch (subcommand) {
    case 'SLOTS':
      return describeSlots(client, groupsOf(client));
    case 'SHARDS':
      return describeShards(client, groupsOf(client));
    case 'NODES':
      return describeNodes(client, groupsOf(client));
    case 'INFO':
      return describeState(client, groupsOf(client));
    case 'REPLICAS':
    case 'SLAVES':
      return describeReplicas(client, groupsOf(client), argument);
    case 'LINKS':
      return describeLinks(client);
    case 'MYID':
      return nodeHash(client, client.server.configuration.nodeId);
    case 'MYSHARDID':
      // With shards, CLUSTER SHARDS shows each node as a master of its own.
      return nodeHash(
        client,
        `shard ${client.server.engine.shards === null ? '' : client.server.configuration.nodeId}`,
      );
    default:
      return keySlot(argument);
  }
}

function groupsOf(client: Caller): readonly SlotGroup[] {
  const { engine, information } = client.server;
  const { shards } = engine;
  if (shards !== null && !isRemote(client)) return new Topology(client.server, shards).groups();
  const status = engine.status();
  const [master = information.address, ...replicas] = masterFirst(client);
  const offset = isLedReport(status) ? status.commitIndex : 0;
  return [
    { slots: [0, SLOT_COUNT - 1], master, replicas, epoch: epochOf(client), offset, isUp: canServe(client) },
  ];
}

/** A frame is held only until it is written, so a link has no more room than it uses. */
function describeLinks(client: Caller): Reply {
  return client.server.information.links().map(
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
  const hasAllKeys = engine.shards === null;
  engine.read(command, hasAllKeys && client.stale ? 'stale' : 'linearizable', (reply) => {
    if (hasAllKeys && isError(reply, 'CLUSTERDOWN')) engine.read(command, 'stale', answer);
    else answer(reply);
  });
}
