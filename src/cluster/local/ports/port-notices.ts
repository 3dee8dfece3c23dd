/** Tells the user why a cluster has other ports than expected. */
import { attempt } from '../../../base/errors/user-error.js';
import type { PortUse } from '../../../base/process/table/process-table.js';
import { systemTable } from '../../../base/process/table/system-table.js';
import { visible } from '../../../base/text/printable.js';
import { wrapWords } from '../../../base/text/text-width.js';
import { clusterOption } from '../../api/clusters.js';
import { type ClusterRecord, countedMembersOf } from '../registry/cluster-record.js';
import { knownEndpoint } from '../registry/endpoint-file.js';
import type { Home } from '../registry/home.js';
import { PORT_DISTANCE, portsOf } from '../registry/node-ports.js';
import { leaveNotice } from '../registry/notices.js';
import { nameClaimant, nameOwner } from './port-owners.js';
import { Ports } from './ports.js';

const HOLDERS_SHOWN = 4;
/** With its indentation, a line fits into the usual terminal. */
const LINE_COLUMNS = 76;

/** For a new cluster whose search for ports began at `first`. An endpoint whose port was asked for has skipped none. */
export async function noteSkippedPorts(
  home: Home,
  record: ClusterRecord,
  first: number,
  askedPort: number | undefined,
): Promise<void> {
  const { name } = record;
  // The proxy leaves a gap on purpose.
  const members = countedMembersOf(record);
  const endpointPorts = askedPort === undefined ? [knownEndpoint(home, name)?.port ?? 0] : [];
  const own = [...record.members.flatMap(portsOf), ...endpointPorts];
  const lastPorts = [
    Math.max(...members.map(({ clientPort }) => clientPort), ...endpointPorts),
    Math.max(...members.map(({ peerPort }) => peerPort)),
  ];
  const searched = lastPorts.flatMap((last, purpose) => portsBetween(first + purpose * PORT_DISTANCE, last));
  const skipped = [...new Set(searched)].filter((port) => !own.includes(port));
  if (skipped.length === 0) return;
  const holders = await describeHolders(home, name, skipped);
  leaveNotice(home, `Note: "${name}" has other ports than usual, because these are taken:\n${holders}`);
}

export async function noteMove(home: Home, record: ClusterRecord, taken: readonly number[]): Promise<void> {
  const holders = await describeHolders(home, record.name, taken);
  leaveNotice(
    home,
    `Warning: "${record.name}" has moved to other ports. While it was stopped,\nanother cluster took these:\n${holders}Its clients need the new address: conclave env${clusterOption(record)}\n`,
  );
}

/** One indented line for each holder. */
async function describeHolders(home: Home, name: string, ports: readonly number[]): Promise<string> {
  const claimed = new Ports(home, name);
  const portsByHolder = new Map<string, number[]>();
  let listeners: readonly PortUse[] | undefined;
  for (const port of ports.toSorted((one, other) => one - other)) {
    const rival = claimed.rivalFor(port);
    let holder = rival === undefined ? nameOwner(home, port) : nameClaimant(rival);
    if (holder === undefined) {
      listeners ??= await systemTable()
        .listenersNamed(/^/)
        .catch(() => []);
      holder = nameProgram(listeners.find((one) => one.port === port)?.pid);
    }
    portsByHolder.set(holder, [...(portsByHolder.get(holder) ?? []), port]);
  }
  const lines = [...portsByHolder].map(
    ([holder, held]) => `  ${wrapWords(`${formatRanges(held)}: ${holder}`, LINE_COLUMNS).join('\n    ')}\n`,
  );
  const more = lines.length - HOLDERS_SHOWN;
  if (more <= 1) return lines.join('');
  return `${lines.slice(0, HOLDERS_SHOWN).join('')}  and those of ${more} more clusters or programs\n`;
}

/** The system may hide the programs of other users. */
function nameProgram(pid: number | undefined): string {
  if (pid === undefined) return 'another program';
  const name = attempt(() => systemTable().rowOf(pid)?.name);
  return `${name === undefined ? 'another program' : `the program ${visible(name)}`} (process ${pid})`;
}

function portsBetween(first: number, last: number): readonly number[] {
  return Array.from({ length: Math.max(last - first + 1, 0) }, (_, at) => first + at);
}

/** Such as `7401-7403, 7501`. The ports are sorted. */
function formatRanges(ports: readonly number[]): string {
  const firsts = ports.filter((port) => !ports.includes(port - 1));
  const lasts = ports.filter((port) => !ports.includes(port + 1));
  return firsts.map((first, at) => (first === lasts[at] ? first : `${first}-${lasts[at]}`)).join(', ');
}
