/** The command lines that begin operations of several steps, and so finish them as well. */

import type { BinaryString } from '../../base/resp/reply.js';
import { shellWord } from '../../base/text/shell-word.js';
import type { NamedCluster } from './backend.js';
import { clusterOption } from './clusters.js';
import type { AddRequest } from './control.js';

export function addCommand(
  cluster: NamedCluster,
  { asLearners, count, name, weight, zone }: AddRequest,
): string {
  const flags = `${asLearners ? ' --learner' : ''}${name === null ? '' : ` --name ${name}`}`;
  const weighted = weight === undefined ? '' : ` --weight ${weight}`;
  const located = zone === undefined ? '' : ` --zone ${zone}`;
  return `conclave node add${count === 1 ? '' : ` ${count}`}${flags}${weighted}${located}${clusterOption(cluster)}`;
}

/** `survivor`: null lets the command find the node with the newest data. */
export function recoverCommand(cluster: NamedCluster, survivor: string | null): string {
  return `conclave recover${survivor === null ? '' : ` --from ${survivor}`}${clusterOption(cluster)}`;
}

export function moveCommand(from: string, to: string, prefix: BinaryString): string {
  const text = Buffer.from(prefix, 'latin1').toString();
  return `conclave move --from ${shellWord(from)} --to ${shellWord(to)}${text === '' ? '' : ` --prefix=${shellWord(text)}`}`;
}
