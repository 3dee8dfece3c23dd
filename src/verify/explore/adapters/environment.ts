/** The adapters come in through the environment, which reaches a test runner behind any script. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { builtFile } from '../../../base/system/built-file.js';
import {
  preloadOption,
  withoutTaskCaches,
  withTaskRunnerPreload,
} from '../../chaos/task-runners/task-caches.js';

/** The languages for which stand-in.sh can put a lost adapter back. */
export const LANGUAGES = ['node', 'python'] as const;
export type Language = (typeof LANGUAGES)[number];

/** The adapters of a language load as long as `variable` contains `value`. Stand-ins for `programs` can put that back. */
interface Loader {
  readonly variable: string;
  readonly separator: string;
  readonly value: string;
  readonly programs: readonly string[];
}

export function loaderOf(language: Language): Loader {
  const folder = builtFile('adapters');
  if (language === 'python')
    return {
      variable: 'PYTHONPATH',
      separator: delimiter,
      value: folder,
      programs: ['python', 'python3', 'pytest'],
    };
  const value = preloadOption('adapters', 'preload.cjs');
  return { variable: 'NODE_OPTIONS', separator: ' ', value, programs: ['node'] };
}

function standInVariables(
  languages: readonly Language[],
  { PATH, PYTHONPATH }: NodeJS.ProcessEnv,
): NodeJS.ProcessEnv {
  if (languages.length === 0 || !PATH) return {};
  // dash drops variables whose names are not identifiers, such as `app.redis-db`.
  const parent = builtFile('adapters', 'stand-ins', existsSync('/bin/bash') ? 'bash' : 'sh');
  // Scripts choose between `python` and `python3` by looking for them.
  const programs = languages
    .flatMap((language) => loaderOf(language).programs)
    .filter((name) => PATH.split(delimiter).some((folder) => existsSync(join(folder, name))));
  return {
    PATH: [...programs.map((name) => join(parent, name)), PATH].join(delimiter),
    ...(languages.includes('node') && {
      CONCLAVE_EXPLORE_PRELOAD: loaderOf('node').value,
      CONCLAVE_EXPLORE_STAND_IN: join(parent, 'node'),
    }),
    // A Python that starts by its full path gets the order that stand-in.sh explains.
    ...(languages.includes('python') &&
      PYTHONPATH && { PYTHONPATH: `${loaderOf('python').value}${delimiter}${PYTHONPATH}` }),
  };
}

/** The whole environment, with what loads the adapters added to the user's own settings. */
export function adapterEnvironment(
  environment: NodeJS.ProcessEnv,
  standIns: readonly Language[] = [],
): NodeJS.ProcessEnv {
  const folder = builtFile('adapters');
  const added = (name: string, separator: string, value: string): NodeJS.ProcessEnv => ({
    [name]: environment[name] ? `${environment[name]}${separator}${value}` : value,
  });
  const loading = ({ separator, value, variable }: Loader): NodeJS.ProcessEnv =>
    added(variable, separator, value);
  return {
    ...environment,
    ...loading(loaderOf('node')),
    ...loading(loaderOf('python')),
    ...standInVariables(standIns, environment),
    // The order of a set decides the order of commands, and the names of some parametrised tests.
    PYTHONHASHSEED: environment.PYTHONHASHSEED || '1',
    ...added('RUBYLIB', delimiter, folder),
    // A whole path still loads if the command replaces RUBYLIB, but RUBYOPT has no quotes for one with spaces.
    ...added(
      'RUBYOPT',
      ' ',
      ['minitest', 'rspec_options']
        .map((name) => `-r${/\s/.test(folder) ? '' : `${folder}/`}conclave_${name}`)
        .join(' '),
    ),
    ...added('SPEC_OPTS', ' ', `--require ${join(folder, 'conclave_rspec').replace(/[\s'"\\]/g, '\\$&')}`),
  };
}

/** The whole environment of a run of `explore`, apart from the variables of conclave itself. */
export function exploringEnvironment(
  environment: NodeJS.ProcessEnv,
  { standIns, usesAdapters }: { readonly standIns: readonly Language[]; readonly usesAdapters: boolean },
): NodeJS.ProcessEnv {
  return {
    // Requests cannot be told apart by package, and a task that fails would end the others in the middle of a test.
    NX_PARALLEL: '1',
    TURBO_CONCURRENCY: '1',
    WIREIT_PARALLEL: '1',
    ...withoutTaskCaches(
      usesAdapters ? adapterEnvironment(environment, standIns) : withTaskRunnerPreload(environment),
    ),
  };
}
