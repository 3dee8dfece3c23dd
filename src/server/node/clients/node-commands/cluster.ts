/** CLUSTER SLOTS | SHARDS | NODES | INFO | MYID | KEYSLOT | COUNTKEYSINSLOT, for clients that look for the leader of a key. */
import { keySlot, SLOT_COUNT } from '../../../../base/resp/key-slot.js';
import { type BinaryString, ErrorReply, type Reply } from '../../../../base/resp/reply.js';
import { upperCase } from '../../../../base/resp/upper-case.js';
import type { Answer } from '../../../replica/engine.js';
import { COUNT_KEYS_IN_SLOT_READ } from '../../../store/commands/long-handlers.js';
import type { NodeBehaviour } from '../catalog/node-command.js';
import { describeNodes, describeShards, describeSlots, describeState } from '../cluster/describe-groups.js';
import { canServe, epochOf, masterFirst, nodeHash } from '../cluster/masters.js';
import type { SlotGroup } from '../cluster/slot-group.js';
import type { Client } from '../server-context.js';
import { shardsOf } from '../shards/shard-scope.js';
import { Topology } from '../shards/topology.js';

export const clusterCommand: NodeBehaviour = {
  inTransaction: true,
  run: (client, [, subcommand = '', argument = ''], answer) => {
    if (upperCase(subcommand) === 'COUNTKEYSINSLOT') countKeysInSlot(client, argument, answer);
    else answer(describe(client, upperCase(subcommand), argument));
  },
};

function describe(client: Client, subcommand: string, argument: BinaryString): Reply {
  switch (subcommand) {
    case 'SLOTS':
      return describeSlots(client, groupsOf(client));
    case 'SHARDS':
      return describeShards(client, groupsOf(client));
    case 'NODES':
      return describeNodes(client, groupsOf(client));
    case 'INFO':
      return describeState(client, groupsOf(client));
    case 'MYID':
      return nodeHash(client, client.server.configuration.nodeId);
    default:
      return keySlot(argument);
  }
}

function groupsOf(client: Client): readonly SlotGroup[] {
  const { engine, information } = client.server;
  const shards = shardsOf(engine);
  if (shards !== null) return new Topology(client.server, shards).groups();
  const status = engine.status();
  const [master = information.address, ...replicas] = masterFirst(client);
  const offset = status.engine === 'paxos' ? 0 : status.commitIndex;
  return [
    { slots: [0, SLOT_COUNT - 1], master, replicas, epoch: epochOf(client), offset, isUp: canServe(client) },
  ];
}

/** Counts the keys with a single read; `SCAN` would need many. */
function countKeysInSlot(client: Client, argument: BinaryString, answer: Answer): void {
  const slot = /^\d{1,5}$/.test(argument) ? Number(argument) : Number.NaN;
  if (!(slot < SLOT_COUNT)) {
    answer(new ErrorReply('ERR Invalid slot'));
    return;
  }
  const command = {
    kind: 'single',
    database: 0,
    arguments: [COUNT_KEYS_IN_SLOT_READ, String(slot)],
  } as const;
  const { engine } = client.server;
  // As in Redis, each node counts the keys that it holds. With shards, it asks the shard of the slot.
  engine.read(command, shardsOf(engine) === null ? 'stale' : 'linearizable', answer);
}
