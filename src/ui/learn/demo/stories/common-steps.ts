/** What the stories of all engines share: the kill, and the get that follows it. */
import { type ClusterState, isPresent } from '../../../dashboard/model/cluster-state.js';
import { type Instruction, inShell, KEY, lineFor, putLine, remedyFor } from '../instructions.js';
import type { Viewer } from '../story.js';

/** A kill is suggested only while the cluster is whole, since a second loss would cost the majority. */
export function askToKill(target: string, next: string, state: ClusterState): Instruction {
  return remedyFor(state) ?? (state.nodes.every(isPresent) ? { next, line: `kill ${target}` } : { next });
}

export function askToGet({ key }: Viewer, example = KEY): Instruction {
  return key === null
    ? { next: 'Put a key, so that there is one to get.', line: putLine(example) }
    : { next: 'Is your key still there? Get it.', line: lineFor('get', key) };
}

/** The last step suggests no line, so that one Enter too many neither breaks nor deletes the cluster. */
export function whereNext(experiment: string, { readonlyCluster }: Viewer): Instruction {
  const lines =
    readonlyCluster === null
      ? [
          `Try "${experiment}", or type quit to find the other tours.`,
          'Outside the prompt, 1 to 9 open other views, and ? explains their words.',
        ]
      : [inShell(experiment, readonlyCluster), 'Or press q, to find the other tours.'];
  return { next: lines.join('\n') };
}
