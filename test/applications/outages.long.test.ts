/** Faults of single commands cause the outages that users of real libraries report, and the known remedies end them. */
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Cluster } from '../process/cluster.js';
import { CURRENT_PYTHON, NPM_INSTALL, PROGRAMS, runToEnd } from './programs.js';

const READONLY = "READONLY You can't write against a read only replica.";
const NODE = { needs: NPM_INSTALL, interpreter: PROGRAMS.bullmq.isInstalled ? process.execPath : undefined };
const APPLIED_TWICE = { outage: { reply: 2, visits: '2' }, remedied: { reply: 'unknown', visits: '1' } };

let cluster: Cluster;
beforeAll(async () => {
  cluster = await Cluster.upForAll({ nodes: 3, flags: ['--standalone'] });
});
afterAll(() => cluster.close());

test.for([
  {
    ...NODE,
    file: 'readonly.js',
    fault: 'SET failover --skip 1',
    outage: ['OK', READONLY, READONLY],
    remedied: ['OK', 'OK', 'OK'],
  },
  { ...NODE, ...APPLIED_TWICE, file: 'increment.js', fault: 'INCR lose-reply' },
  {
    ...NODE,
    file: 'script.js',
    fault: '@script failover --skip 1',
    outage: [1, 'NOSCRIPT No matching script. Please use EVAL.'],
    remedied: [1, 2],
  },
  { ...CURRENT_PYTHON, ...APPLIED_TWICE, file: 'increment.py', fault: 'INCRBY lose-reply' },
  {
    ...NODE,
    file: 'lock.js',
    fault: 'SET lose-write --key lock',
    outage: { first: true, second: true },
    remedied: { first: false, second: true },
  },
])(
  '$file fails under $fault, and passes with its remedy (needs $needs)',
  async ({ fault, file, interpreter, outage, remedied }, { skip }) => {
    skip(interpreter === undefined);
    const { REDIS_URL } = JSON.parse(await cluster.command('env', '--json'));
    const reportWith = async (REMEDY: string) => {
      await cluster.command('exec', '--', 'FLUSHALL');
      await cluster.command('fault', 'command', ...fault.split(' '), '--times', '1');
      const { code, stdout, stderr } = await runToEnd(interpreter!, [`outages/${file}`], {
        REDIS_URL,
        REMEDY,
      });
      await cluster.command('fault', 'heal');
      expect(code, stderr).toBe(0);
      return JSON.parse(stdout);
    };

    expect(await reportWith('')).toEqual(outage);
    expect(await reportWith('yes')).toEqual(remedied);
  },
);
