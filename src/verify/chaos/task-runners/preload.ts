/** Node.js loads this before every program of a command that runs under faults and without the adapters of `explore`. */
import { existsSync, realpathSync } from 'node:fs';
import { adaptTaskRunner } from './adapt-task-runner.js';

const { argv } = process;
const program = argv[1] ?? '';
if (/(turbo|wireit)(\.js)?$/.test(program) && existsSync(program))
  argv.splice(2, argv.length, ...adaptTaskRunner(realpathSync(program), argv.slice(2), null));
