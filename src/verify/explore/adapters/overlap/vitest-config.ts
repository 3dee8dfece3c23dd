/** Loads the project's configuration for Vitest, and adds the plugin that transforms its files. */
import { createRequire } from 'node:module';
import { importVitest } from '../vitest-address.js';
import { instrumented } from './project-source.js';

export interface OwnConfig {
  /** The path of Vitest's program. */
  readonly program: string;
  readonly root: string;
  readonly file: string | undefined;
  /** The value of `--configLoader`. */
  readonly loader: string | undefined;
}

interface Config {
  readonly plugins?: readonly unknown[];
  readonly test?: { readonly projects?: unknown; readonly workspace?: unknown };
}
type Project = string | Config | Promise<Config> | ((mode: object) => Config | Promise<Config>);

const PLUGIN = {
  name: 'conclave:overlap',
  enforce: 'pre',
  // Vitest 5 keeps transformed files on disk, and would give those of another version of conclave to this one.
  configureVitest(context: { defineCacheKeyGenerator?(keyOf: () => false): void }): void {
    context.defineCacheKeyGenerator?.(() => false);
  },
  transform(source: string, id: string): { code: string; map: null } | null {
    const code = instrumented(source, id);
    // Lines stay where they are, so no source map is needed.
    return code === null ? null : { code, map: null };
  },
};

function withPlugin(config: Config): Config {
  const lists = Object.entries(config.test ?? {}).flatMap(([key, value]) =>
    /^(projects|workspace)$/.test(key) && Array.isArray(value) ? [[key, value.map(projectWithPlugin)]] : [],
  );
  const test = { ...config.test, ...Object.fromEntries(lists) };
  return { ...config, plugins: [PLUGIN, ...(config.plugins ?? [])], test };
}

/** Vitest itself loads the configuration of a project that is given as a path. */
function projectWithPlugin(project: Project): Project {
  if (typeof project === 'string') return project;
  if (typeof project === 'function') return async (mode) => withPlugin(await project(mode));
  return project instanceof Promise ? project.then(withPlugin) : withPlugin(project);
}

export async function configWithPlugin(mode: object, own: OwnConfig): Promise<Config> {
  if (own.file === undefined) return withPlugin({});
  const vite = await importVitest(createRequire(own.program).resolve('vite/package.json'), '.');
  const { config } = await vite.loadConfigFromFile(
    mode,
    own.file,
    own.root,
    undefined,
    undefined,
    own.loader,
  );
  return withPlugin(config);
}
