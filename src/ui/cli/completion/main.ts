/** `conclave __complete SHELL LINE`, which a shell runs at each Tab. It is no oclif command, because loading oclif takes longer than all else here. */
import { readFileSync } from 'node:fs';
import { builtFile } from '../../../base/system/built-file.js';
import { knownNames } from './known-names.js';
import { shellAnswer } from './shell-answer.js';
import { shellCommands } from './shell-commands.js';

const [manifest, { oclif }] = ['oclif.manifest.json', 'package.json'].map((name) =>
  JSON.parse(readFileSync(builtFile('..', name), 'utf8')),
);
const commands = shellCommands(Object.values(manifest.commands), oclif.topics);
const question = process.argv.slice(3);

// Most lines need no cluster, so a first try finds out whether the code for clusters must be loaded.
let needsNames = false;
const noNames = (): readonly string[] => {
  needsNames = true;
  return [];
};
const noKind = (): null => {
  needsNames = true;
  return null;
};
let answer = shellAnswer(question, commands, { nodes: noNames, clusters: noNames, kind: noKind });
if (needsNames) {
  const { LocalClusters } = await import('../../../cluster/local/local-clusters.js');
  const { clusterNamedBy } = await import('../../../cluster/settings/left-variables.js');
  const clusters = () => LocalClusters.of(process.env);
  const usual = (): string => clusterNamedBy(process.env, clusters()) ?? clusters().settings.value('cluster');
  answer = shellAnswer(question, commands, knownNames(clusters, usual));
}
process.stdout.write(answer);
