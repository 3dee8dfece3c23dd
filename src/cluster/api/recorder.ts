/** What applications have sent to a temporary cluster since a run of a command began. */
import type { Recording, TrafficCounts } from '../../contracts/recording/recording.js';

export interface Recorder {
  /** Of all nodes, at this moment. */
  counts(): TrafficCounts;
  read(): Recording;
  /** Whether exactly the processes that began to record still run as the nodes. */
  hasSameProcesses(): boolean;
}
