/** Rewords hints, which are written for the command line, for those who call the library. */

/** Ends a command that has no more arguments or flags. */
const END = String.raw`(?=$|[\x60";.)\n]| ;)`;
const command = (pattern: string): RegExp => new RegExp(`conclave ${pattern}${END}`, 'g');
const quoted = (words: string): string => (words.match(/\S+/g) ?? []).map((word) => `'${word}'`).join(', ');

const METHODS: readonly (readonly [RegExp, (first: string, second: string) => string])[] = [
  [
    command('node (kill|pause|resume|start|stop|restart)( [\\w,-]+|)'),
    (action, nodes) => `cluster.${action}(${quoted(nodes) || 'node'})`,
  ],
  [command('node restart ([\\w,-]+) --rolling'), (nodes) => `cluster.restart('${nodes}', { rolling: true })`],
  [command('up'), () => "cluster.start('all')"],
  [command('down --wipe'), () => 'cluster.stop()'],
  [command('wait --for (\\w+)'), (condition) => `cluster.waitFor('${condition}')`],
  // The method takes no nodes, only faults.
  [command('fault heal((?: f\\d+)*)(?: [\\w,]+)?'), (faults) => `cluster.heal(${quoted(faults)})`],
  [command('fault (?!list)([\\w ,-]*\\w)'), (words) => `cluster.fault(${quoted(words)})`],
  [command('exec -- ([A-Z ]+)'), (words) => `cluster.exec(${quoted(words)})`],
  [command('node add \\d+'), () => 'startCluster({ nodes })'],
  [/--timeout\b/g, () => 'startCluster({ timeoutMs })'],
  [/set CONCLAVE_HOME/g, () => 'set TMPDIR'],
  [/Set CONCLAVE_HOME/g, () => 'Set TMPDIR'],
];

/** `home`: the folder of the running cluster. A command for which there is no method needs it to find the cluster. */
export function libraryHint(hint: string, home: string | undefined): string {
  const reworded = METHODS.reduce(
    (text, [pattern, call]) => text.replaceAll(pattern, (_, first, second) => call(first, second)),
    hint,
  );
  if (home === undefined || !/(: |; |[`"])conclave [a-z]/.test(reworded)) return reworded;
  return `${reworded} (commands find this cluster with CONCLAVE_HOME=${home}, as in cluster.environment)`;
}
