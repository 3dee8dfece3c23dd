/** Finds operations of several steps that were interrupted or have failed. */

import { clusterOption } from '../../api/clusters.js';
import { copiesKeys, describeUnfinished, type Operation } from '../../api/operation.js';
import { readableRecords } from '../../local/registry/cluster-record.js';
import type { Home } from '../../local/registry/home.js';
import { unfinishedOf } from '../../local/registry/operations.js';
import type { Problem } from './findings.js';

/** Scripts know what these leave behind as stray nodes. */
const LEAVING_STRAYS: readonly Operation['kind'][] = ['node add', 'node replace', 'node remove'];

export function findUnfinished(home: Home): readonly Problem[] {
  return readableRecords(home).flatMap((record) =>
    unfinishedOf(home, record)
      .filter(({ pid }) => pid === null)
      .map((operation) => ({
        finding: {
          kind: LEAVING_STRAYS.includes(operation.kind) ? 'stray node' : 'unfinished operation',
          cluster: record.name,
          message:
            describeUnfinished(record.name, operation) +
            (copiesKeys(operation)
              ? ` Finish it, or keep the keys as they are with "doctor --abandon${clusterOption(record.name)}".`
              : ''),
          remedy: null,
          command: operation.command,
        },
        repair: null,
      })),
  );
}
