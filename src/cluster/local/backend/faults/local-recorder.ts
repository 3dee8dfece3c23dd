/** Has the nodes of a cluster on this machine record what applications send; see `contracts/recording/recording.ts`. */
import { join } from 'node:path';
import { UserError } from '../../../../base/errors/user-error.js';
import { isInUse, type ProcessIdentity } from '../../../../base/process/process-identity.js';
import { FAULTS_SIGNAL } from '../../../../contracts/configuration/configuration.js';
import {
  COUNTS_BYTES,
  decodeCounts,
  decodeRecording,
  ORDER_FILE,
  RECORDING_FOLDER,
  type Recording,
  type RecordingChoice,
  type RecordingOrder,
  recorderOf,
  recordingFileName,
  type TrafficCounts,
} from '../../../../contracts/recording/recording.js';
import type { Recorder } from '../../../api/recorder.js';
import type { Machine } from '../../machine.js';
import { processesOf } from '../../processes/process-table.js';
import type { ClusterRecord } from '../../registry/cluster-record.js';
import type { Home } from '../../registry/home.js';
import { writeWhole } from '../../registry/write-whole.js';

/** Deletes the recording of the previous run. Resolves once every running node records. */
export async function beginRecording(
  home: Home,
  { members, name }: ClusterRecord,
  choice: RecordingChoice,
  timeoutMs: number,
): Promise<Recorder> {
  const folder = join(home.clusterFolder(name), RECORDING_FOLDER);
  const file = join(folder, ORDER_FILE);
  const previous: RecordingOrder | null = JSON.parse(home.machine.readText(file) ?? 'null');
  const run = (previous?.run ?? 0) + 1;
  for (const old of home.machine.listFolder(folder))
    if (old !== ORDER_FILE) home.machine.remove(join(folder, old));
  writeWhole(home, file, JSON.stringify({ run, ...choice } satisfies RecordingOrder), { sync: 'nothing' });
  const nodes = members.map(({ id }) => id);
  const processes = [...processesOf(home, name, nodes).values()].flat();
  for (const identity of processes) home.machine.signalProcess(identity, FAULTS_SIGNAL);
  const isReady = (identity: ProcessIdentity): boolean =>
    home.machine.isThere(join(folder, recordingFileName(run, identity.pid))) ||
    home.machine.stateOf(identity) !== 'running';
  if (await home.machine.pollUntil({ timeoutMs }, () => processes.every(isReady)))
    return new LocalRecorder(home.machine, folder, run, processes);
  throw new UserError(
    'NODE_SILENT',
    `The nodes did not begin to record within ${timeoutMs / 1000} s.`,
    `Check that ${folder} has room. If the machine is very busy, raise --timeout.`,
  );
}

class LocalRecorder implements Recorder {
  constructor(
    private readonly machine: Machine,
    private readonly folder: string,
    private readonly run: number,
    private readonly processes: readonly ProcessIdentity[],
  ) {}

  counts(): TrafficCounts {
    const total = { commands: 0, connections: 0 };
    for (const { file, pid } of this.files()) {
      const firstLine = this.machine.readBytes(file, 0, COUNTS_BYTES)?.toString('latin1');
      const { commands, connections } = decodeCounts(firstLine ?? '');
      total.commands += commands;
      // A node that was killed has not noted the end of its connections.
      if (isInUse(pid)) total.connections += connections;
    }
    return total;
  }

  read(): Recording {
    return decodeRecording(this.files().map(({ file }) => this.machine.readText(file) ?? ''));
  }

  hasSameProcesses(): boolean {
    const { processes } = this;
    return (
      this.files().length === processes.length &&
      processes.every((one) => this.machine.stateOf(one) === 'running')
    );
  }

  private files(): readonly { readonly file: string; readonly pid: number }[] {
    return this.machine.listFolder(this.folder).flatMap((name) => {
      const pid = recorderOf(name, this.run);
      return pid === null ? [] : { file: join(this.folder, name), pid };
    });
  }
}
