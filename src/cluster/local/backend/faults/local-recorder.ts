/** Has the nodes of a cluster on this machine record what applications send; see `contracts/recording/recording.ts`. */
import { closeSync, existsSync, openSync, readFileSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { UserError, withFileErrors } from '../../../../base/errors/user-error.js';
import {
  isInUse,
  type ProcessIdentity,
  signalProcess,
  stateOf,
} from '../../../../base/process/process-identity.js';
import { makeFolder } from '../../../../base/system/make-folder.js';
import { pollUntil } from '../../../../base/system/poll.js';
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
import { processesOf } from '../../processes/stop-nodes.js';
import type { ClusterRecord } from '../../registry/cluster-record.js';
import type { Home } from '../../registry/home.js';
import { ifPresent, listFolder } from '../../registry/presence.js';
import { remove } from '../../registry/remove.js';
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
  const previous = ifPresent(file, (): RecordingOrder => JSON.parse(readFileSync(file, 'utf8')));
  const run = (previous?.run ?? 0) + 1;
  withFileErrors(folder, () => {
    makeFolder(folder);
    for (const old of listFolder(folder)) if (old !== ORDER_FILE) remove(join(folder, old));
    writeWhole(file, JSON.stringify({ run, ...choice } satisfies RecordingOrder), undefined, {
      flush: false,
    });
  });
  const nodes = members.map(({ id }) => id);
  const processes = [...processesOf(home, name, nodes).values()].flat();
  for (const identity of processes) signalProcess(identity, FAULTS_SIGNAL);
  const isReady = (identity: ProcessIdentity): boolean =>
    existsSync(join(folder, recordingFileName(run, identity.pid))) || stateOf(identity) !== 'running';
  if (await pollUntil({ timeoutMs }, () => processes.every(isReady)))
    return new LocalRecorder(folder, run, processes);
  throw new UserError(
    'NODE_SILENT',
    `The nodes did not begin to record within ${timeoutMs / 1000} s.`,
    `Check that ${folder} has room. If the machine is very busy, raise --timeout.`,
  );
}

class LocalRecorder implements Recorder {
  constructor(
    private readonly folder: string,
    private readonly run: number,
    private readonly processes: readonly ProcessIdentity[],
  ) {}

  counts(): TrafficCounts {
    const total = { commands: 0, connections: 0 };
    for (const { file, pid } of this.files()) {
      const { commands, connections } = decodeCounts(ifPresent(file, () => firstLineOf(file)) ?? '');
      total.commands += commands;
      // A node that was killed has not noted the end of its connections.
      if (isInUse(pid)) total.connections += connections;
    }
    return total;
  }

  read(): Recording {
    return decodeRecording(
      this.files().map(({ file }) => ifPresent(file, () => readFileSync(file, 'utf8')) ?? ''),
    );
  }

  hasSameProcesses(): boolean {
    const { processes } = this;
    return this.files().length === processes.length && processes.every((one) => stateOf(one) === 'running');
  }

  private files(): readonly { readonly file: string; readonly pid: number }[] {
    return listFolder(this.folder).flatMap((name) => {
      const pid = recorderOf(name, this.run);
      return pid === null ? [] : { file: join(this.folder, name), pid };
    });
  }
}

function firstLineOf(file: string): string {
  const descriptor = openSync(file, 'r');
  try {
    const bytes = Buffer.alloc(COUNTS_BYTES);
    return bytes.toString('latin1', 0, readSync(descriptor, bytes));
  } finally {
    closeSync(descriptor);
  }
}
