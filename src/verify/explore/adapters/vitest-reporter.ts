/** The part of the adapter for Vitest that runs in the main process. Only a reporter can be added by a flag and see the configuration. */
import { createRequire } from 'node:module';
import { realPath, Selection } from './selection.js';
import { vitestAddress } from './vitest-address.js';

/** Vitest 1 has pairs of a project and a path. */
type Specification = { moduleId?: string; 1: string };

interface Config {
  runner?: string;
  bail?: number;
  maxWorkers?: number;
  minWorkers?: number;
  fileParallelism?: boolean;
  passWithNoTests?: boolean;
  env?: Record<string, string>;
  sequence: { seed?: number; sequencer: new (vitest: unknown) => object };
}

const pathOf = (file: Specification): string => file.moduleId ?? file[1];

export default class Reporter {
  onInit(vitest: { config: Config; projects: { config: Config }[] }): void {
    const selection = new Selection();
    const manifest = createRequire(realPath(process.argv[1] ?? '')).resolve('vitest/package.json');
    for (const config of new Set([vitest, ...vitest.projects].map((one) => one.config))) {
      config.env = { ...config.env, CONCLAVE_VITEST: JSON.stringify({ manifest, runner: config.runner }) };
      config.runner = vitestAddress('vitest-runner.mjs');
      config.bail = 0;
      config.maxWorkers = config.minWorkers = 1;
      config.fileParallelism = false;
      config.passWithNoTests = true;
      // Without a seed from the user, Vitest has taken the time.
      const { seed } = config.sequence;
      if (seed === undefined || (seed >= performance.timeOrigin && seed <= Date.now()))
        config.sequence.seed = 1;
    }
    const { sequence } = vitest.config;
    sequence.sequencer = class extends sequence.sequencer {
      sort(files: Specification[]): Specification[] {
        return files
          .filter((file) => selection.hasFile(pathOf(file)))
          .sort((a, b) => pathOf(a).localeCompare(pathOf(b)));
      }
    };
  }
}
