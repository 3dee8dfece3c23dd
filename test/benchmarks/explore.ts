/** Measures how the time and the memory of `conclave explore` grow with the number of tests. Goal: no faster than that number. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { BenchmarkCluster } from './harness.js';

/** Each run notes the peak memory of its parent, which is the explorer. */
const SUITE = `const { after, test } = require('node:test');
const fs = require('node:fs');
const redis = new (require(${JSON.stringify(resolve('node_modules/ioredis'))}))(process.env.REDIS_URL, { retryStrategy: () => 1 });
after(() => {
  redis.disconnect();
  fs.writeFileSync(__filename + '.status', fs.readFileSync('/proc/' + process.ppid + '/status'));
});
for (let number = 0; number < process.argv[2]; number += 1)
  test('order ' + number, () => redis.set('order:' + number, 1, 'NX').then(() => redis.get('order:' + number)));`;

for (const tests of [30, 300]) {
  await BenchmarkCluster.run(async (cluster) => {
    const file = join(cluster.home.folder, 'suite.cjs');
    writeFileSync(file, SUITE);
    const startedMs = performance.now();
    await cluster.conclave('explore', '--exhaustive', '--', process.execPath, file, String(tests));
    const seconds = (performance.now() - startedMs) / 1000;
    const peak = /VmHWM:\s*(.*)/.exec(readFileSync(`${file}.status`, 'utf8'))?.[1];
    console.log(`${tests} tests: ${seconds.toFixed(1)} s, ${peak}`);
  });
}
