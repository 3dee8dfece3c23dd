/** How to do what a guided tour asks for: with keys or, if the dashboard is read-only, with commands. */

export interface Instructions {
  readonly write: string;
  kill(node: string): string;
  start(node: string): string;
  /** One string per line. */
  partition(node: string): readonly string[];
}

export const KEYS: Instructions = {
  write: 'Press w to write a key.',
  kill: (node) => `Select ${node} with Up/Down, then press K to kill it.`,
  start: (node) => `Select ${node} with Up/Down, then press s to start it.`,
  partition: (node) => [`Partition: select ${node}, press P, then Enter. H heals it.`],
};

export function commandsFor(cluster: string): Instructions {
  const inShell = (command: string): string => `In another shell: conclave ${command} -c ${cluster}`;
  return {
    write: inShell('put greeting hello'),
    kill: (node) => inShell(`node kill ${node}`),
    start: (node) => inShell(`node start ${node}`),
    partition: (node) => [
      'Try a partition. In another shell:',
      `  conclave fault partition ${node} --for 30s -c ${cluster}`,
    ],
  };
}
