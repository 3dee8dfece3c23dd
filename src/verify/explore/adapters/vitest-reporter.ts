/** The part of the adapter for Vitest that runs in the main process. Only a reporter can be added by a flag and see the configuration. */
import { createRequire } from 'node:module';
import { isRerun, realPath, Selection } from './selection.js';
import { importVitest, vitestAddress } from './vitest-address.js';

/** Vitest 1 has pairs of a project and a path. */
type Specification = { moduleId?: string; 1: string };

interface Config {
  reporters: Reference[];
  runner?: string;
  bail?: number;
  maxWorkers?: number;
  minWorkers?: number;
  fileParallelism?: boolean;
  passWithNoTests?: boolean;
  env?: Record<string, string>;
  snapshotOptions: { updateSnapshot: string };
  sequence: { seed?: number; sequencer: new (vitest: unknown) => object };
}

interface Instance {
  onInit?(vitest: Vitest): unknown;
}
type Reference = string | [name: string, options?: object] | Instance;
type Server = {
  config: {
    root: string;
    mode: string;
    configFile?: string;
    test?: { reporters?: string | Instance | Reference[] };
  };
};
type Import = (id: string) => Promise<{ default: unknown }>;

/** Up to Vitest 2, `server` and `runner` take the place of `vite` and `import`. */
interface Vitest {
  config: Config;
  projects: { config: Config }[];
  reporters: Instance[];
  vite?: Server;
  server: Server;
  import?: Import;
  runner: { executeId: Import };
}

/** The flag that loads this reporter has displaced those of the configuration. */
async function restoreReporters(vitest: Vitest, manifest: string): Promise<void> {
  const api = await importVitest(manifest, './node');
  const builtIn = api.ReportersMap ?? (await importVitest(manifest, './reporters')).ReportersMap;
  const create = async (name: string, options: object = {}): Promise<Instance> => {
    const id = name === 'html' ? '@vitest/ui/reporter' : name;
    return new (builtIn[name] ?? (await (vitest.import?.(id) ?? vitest.runner.executeId(id))).default)(
      options,
    );
  };
  let { config } = vitest.vite ?? vitest.server;
  // Vitest 5 keeps only the result of the flags, so it has to read the configuration again.
  if (Object.is(config.test?.reporters, vitest.config.reporters))
    config = await api.resolveConfig({
      root: config.root,
      mode: config.mode,
      config: config.configFile ?? false,
    });
  const configured = [config.test?.reporters ?? []].flat();
  for (const one of configured.length > 0 ? configured : ['default']) {
    const reporter =
      typeof one === 'string' ? await create(one) : Array.isArray(one) ? await create(one[0], one[1]) : one;
    vitest.reporters.push(reporter);
    await reporter.onInit?.(vitest);
  }
}

const pathOf = (file: Specification): string => file.moduleId ?? file[1];

export default class Reporter {
  async onInit(vitest: Vitest): Promise<void> {
    const selection = new Selection();
    const manifest = createRequire(realPath(process.argv[1] ?? '')).resolve('vitest/package.json');
    for (const config of new Set([vitest, ...vitest.projects].map((one) => one.config))) {
      config.env = { ...config.env, CONCLAVE_VITEST: JSON.stringify({ manifest, runner: config.runner }) };
      config.runner = vitestAddress('vitest-runner.mjs');
      config.bail = 0;
      config.maxWorkers = config.minWorkers = 1;
      config.fileParallelism = false;
      if (isRerun()) config.passWithNoTests = true;
      if (isRerun()) config.snapshotOptions.updateSnapshot = 'none';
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
    if (vitest.reporters.length === 1) await restoreReporters(vitest, manifest);
  }
}
