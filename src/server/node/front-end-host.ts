/** What this process gives its Redis front end: the real clocks, the files of its cluster, and facts about itself. */

import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { join } from 'node:path';
import { attempt } from '../../base/errors/user-error.js';
import type { Log } from '../../base/host/log.js';
import { processScheduler } from '../../base/system/process-timeouts.js';
import { JOURNALS_FOLDER } from '../../contracts/faults/journal.js';
import { IncidentFile } from '../../contracts/journal/incident-file.js';
import { killScripts } from '../../contracts/liveness/script-files.js';
import { ORDER_FILE, RECORDING_FOLDER, recordingFileName } from '../../contracts/recording/recording.js';
import { millisecondsOf } from '../../contracts/trace/steps.js';
import type { FrontEndHost, Recordings, SystemFacts } from '../redis/host.js';
import { UnsupportedCommands } from '../redis/monitoring/unsupported-commands.js';
import { nodeMachineDisk } from '../wal/files/node-machine-disk.js';
import { agePins } from '../wal/pins.js';
import { FaultJournal } from './faults/fault-journal.js';
import { RecordingFile } from './faults/recording-file.js';

const KIBIBYTE = 1024;

export const systemFacts: SystemFacts = {
  pid: process.pid,
  os: `${process.platform} ${process.arch}`,
  executable: process.execPath,
  timeOriginMs: performance.timeOrigin,
  machineMs: () => millisecondsOf(process.hrtime.bigint()),
  residentBytes: () => process.memoryUsage.rss(),
  memory() {
    const { arrayBuffers, heapUsed } = process.memoryUsage();
    const peakResident = process.resourceUsage().maxRSS * KIBIBYTE;
    return { used: heapUsed + arrayBuffers, peakResident, total: totalmem() };
  },
  processorMicroseconds: () => process.cpuUsage(),
};

export function frontEndHost(
  clusterFolder: string,
  dataFolder: string,
  log: Log,
): Omit<FrontEndHost, 'faults' | 'isFenced'> {
  const journalsFolder = join(clusterFolder, JOURNALS_FOLDER);
  return {
    scheduler: processScheduler,
    log,
    system: systemFacts,
    recordings: recordingsIn(join(clusterFolder, RECORDING_FOLDER)),
    incidentFile: new IncidentFile(clusterFolder, Date.now),
    random: Math.random,
    openJournal: (name, choice) => new FaultJournal(name, choice, { journalsFolder, log }),
    killScripts: () => killScripts(clusterFolder),
    agePins: () => agePins(nodeMachineDisk, dataFolder),
  };
}

/** Only a file that exists has a reader. If the disk is full, the node keeps serving without the report. */
export function unsupportedIn(file: string): UnsupportedCommands {
  return new UnsupportedCommands(processScheduler, (linesAfter) => {
    if (!existsSync(file)) return;
    attempt(() => {
      const lines = linesAfter(readFileSync(file, 'utf8'));
      if (lines !== '') appendFileSync(file, lines);
    });
  });
}

function recordingsIn(folder: string): Recordings {
  const orderFile = join(folder, ORDER_FILE);
  return {
    readOrder: () => (existsSync(orderFile) ? JSON.parse(readFileSync(orderFile, 'utf8')) : null),
    open: ({ run }) => new RecordingFile(join(folder, recordingFileName(run, process.pid))),
  };
}
