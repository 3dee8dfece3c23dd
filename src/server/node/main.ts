/**
 * The program of one node: `main.js <configuration file>`. Exits with code 0 after SIGTERM or when the node
 * was removed from its cluster, otherwise with 1.
 */
import { dirname, join } from 'node:path';
import { closeLeakedDescriptors } from '../../base/process/inherited-descriptors.js';
import {
  FAULTS_SIGNAL,
  isAttached,
  LOG_FILE,
  type NodeConfiguration,
  REMOVED_CODE,
} from '../../contracts/configuration/configuration.js';
import { ClusterNode } from './node.js';
import { asFatal, FatalError } from './process/fatal-error.js';
import { type NodeLog, openLog, rotateLog } from './process/node-log.js';
import { markAsStopping } from './process/process-file.js';
import { readConfiguration } from './process/read-configuration.js';

const LOG_CHECK_MS = 5000;

function end(log: NodeLog, error: unknown): never {
  const fatal = asFatal(error);
  try {
    log.fatal(
      { code: fatal.code, ...(fatal.cause === undefined ? {} : { err: fatal.cause }) },
      fatal.message,
    );
  } catch {
    // The log may be on the disk that is full. The manager detects the exit by itself.
  }
  process.exit(1);
}

function readConfigurationOrEnd(file: string): NodeConfiguration {
  try {
    if (file === '') throw new FatalError('BAD_CONFIGURATION', 'usage: main.js CONFIGURATION_FILE');
    return readConfiguration(file);
  } catch (error) {
    return end(openLog('unknown'), error);
  }
}

async function run(file: string): Promise<void> {
  const configuration = readConfigurationOrEnd(file);
  const log = openLog(configuration.nodeId);
  const failed = (error: unknown): void => end(log, error);
  process.on('uncaughtException', failed);
  process.on('unhandledRejection', failed);
  let stopping = false;
  const stop = (cause: string): void => {
    if (stopping) return;
    stopping = true;
    const isAnnounced = markAsStopping(file, process.pid);
    log.info({ cause }, 'stopping');
    node.stop(isAnnounced).then(() => {
      // The last line of a log says why the node will not start again.
      if (node.isRemoved)
        log.fatal({ code: REMOVED_CODE }, `${configuration.nodeId} was removed from the cluster`);
      process.exit(0);
    }, failed);
  };
  // Only two parents give a node a channel: the command that runs a gateway in the foreground, and the endpoint.
  const isGateway = isAttached(configuration);
  const node = new ClusterNode(
    configuration,
    dirname(file),
    log,
    failed,
    stop,
    isGateway ? undefined : process,
  );
  process.on(FAULTS_SIGNAL, () => node.updateFaults());
  process.on('SIGTERM', stop);
  process.on('SIGINT', stop);
  await node.start();
  if (isGateway) {
    const stopAsOrphan = (): void => stop('the command that started it has ended');
    process.on('disconnect', stopAsOrphan);
    if (process.connected === false) stopAsOrphan();
  }
  setInterval(rotateLog, LOG_CHECK_MS, join(dirname(file), LOG_FILE)).unref();
}

closeLeakedDescriptors();
void run(process.argv[2] ?? '');
