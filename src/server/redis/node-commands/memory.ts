/** The memory of this node: the section `# Memory` of INFO, and MEMORY STATS. Figures that only Redis's allocator has are left out. */
import { DoubleReply, MapReply, type Reply } from '../../../base/resp/reply.js';
import type { WritingClient } from '../context/catch-up.js';
import type { NodeBehaviour } from '../context/node-command.js';
import type { UsesServer } from '../context/server-context.js';
import { countKeys } from './info-keyspace.js';

type Caller = UsesServer<'configuration' | 'engine' | 'information' | 'memory' | 'system'>;

const KIBIBYTE = 1024;

/** In bytes. */
interface MemoryUse {
  readonly used: number;
  readonly resident: number;
  /** The most that was ever resident. */
  readonly peak: number;
  readonly total: number;
  readonly dataset: number;
}

function measure({ engine, system }: Caller['server']): MemoryUse {
  const { peakResident, total, used } = system.memory();
  // Buffers that were never written to are not resident.
  const peak = Math.max(used, peakResident);
  return { used, resident: system.residentBytes(), peak, total, dataset: engine.memory?.dataBytes ?? 0 };
}

export function memoryFields({ server }: Caller): readonly (readonly [string, string | number])[] {
  const { dataset, peak, resident, total, used } = measure(server);
  const dataBytesMax = server.engine.memory?.dataBytesMax ?? 0;
  return [
    ['used_memory', used],
    ['used_memory_human', mebibytes(used)],
    ['used_memory_rss', resident],
    ['used_memory_rss_human', mebibytes(resident)],
    ['used_memory_peak', peak],
    ['used_memory_peak_human', mebibytes(peak)],
    ['used_memory_peak_perc', `${((100 * used) / peak).toFixed(2)}%`],
    ['total_system_memory', total],
    ['total_system_memory_human', mebibytes(total)],
    ['mem_fragmentation_bytes', resident - used],
    ['mem_fragmentation_ratio', (resident / used).toFixed(2)],
    ['client_input_bytes', server.memory.inputBytes],
    ['client_input_bytes_max', server.configuration.limits.inputBytesTotalMax],
    ['client_output_bytes', server.memory.outputBytes + server.memory.spooledBytes],
    ['client_output_bytes_max', server.configuration.limits.outputBytesTotalMax],
    ['receipt_bytes', server.engine.receipts?.bytes ?? 0],
    ['receipt_bytes_max', server.engine.receipts?.bytesMax ?? 0],
    ['used_memory_dataset', dataset],
    ['used_memory_dataset_perc', `${((100 * dataset) / used).toFixed(2)}%`],
    ['used_memory_overhead', Math.max(0, used - dataset)],
    ['maxmemory', dataBytesMax],
    ['maxmemory_human', dataBytesMax === 0 ? '0B' : mebibytes(dataBytesMax)],
    ['maxmemory_policy', 'noeviction'],
  ];
}

function mebibytes(bytes: number): string {
  return `${(bytes / (KIBIBYTE * KIBIBYTE)).toFixed(2)}M`;
}

/** With shards, it counts the keys of all replicas on this node, since those are what takes its memory. */
export const memoryStatistics: NodeBehaviour<Caller & WritingClient> = {
  inTransaction: true,
  run: (client, _words, answer) => {
    const { server } = client;
    const groups = server.engine.shards?.all.flatMap(({ local }) => local ?? []) ?? [server.engine];
    countKeys(client, groups, (totals) =>
      answer(
        statistics(
          server,
          totals.reduce((sum, { keys }) => sum + keys, 0),
        ),
      ),
    );
  },
};

function statistics(server: Caller['server'], keyCount: number): Reply {
  const { dataset, peak, resident, used } = measure(server);
  return new MapReply([
    ['peak.allocated', peak],
    ['total.allocated', used],
    ['clients.normal', server.memory.inputBytes + server.memory.outputBytes + server.memory.spooledBytes],
    ['cluster.links', server.information.links().reduce((sum, { unsentBytes }) => sum + unsentBytes, 0)],
    ['overhead.total', Math.max(0, used - dataset)],
    ['keys.count', keyCount],
    ['keys.bytes-per-key', keyCount === 0 ? 0 : Math.round(dataset / keyCount)],
    ['dataset.bytes', dataset],
    ['dataset.percentage', new DoubleReply((100 * dataset) / used)],
    ['peak.percentage', new DoubleReply((100 * used) / peak)],
    ['fragmentation', new DoubleReply(resident / used)],
    ['fragmentation.bytes', resident - used],
  ]);
}
