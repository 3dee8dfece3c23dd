/** The adapters come in through the environment, which reaches a test runner behind any script. */
import { existsSync, readdirSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { builtFile } from '../../../base/system/built-file.js';
import { nodeEnvironment } from './node-environment.js';

/** Adds python.sh only for programs that exist, since scripts choose between `python` and `python3` by looking for them. */
function withPythonStandIns(path: string): string {
  const parent = builtFile('adapters', 'python-bin');
  const folders = path.split(delimiter);
  const names = readdirSync(parent).filter((name) =>
    folders.some((folder) => existsSync(join(folder, name))),
  );
  return [...names.map((name) => join(parent, name)), path].join(delimiter);
}

/** The whole environment, with what loads the adapters added to the user's own settings. */
export function adapterEnvironment(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const folder = builtFile('adapters');
  const added = (name: string, separator: string, value: string): NodeJS.ProcessEnv => ({
    [name]: environment[name] ? `${environment[name]}${separator}${value}` : value,
  });
  return {
    ...environment,
    ...nodeEnvironment({ ...environment, PATH: environment.PATH && withPythonStandIns(environment.PATH) }),
    ...added('PYTHONPATH', delimiter, folder),
    // pydoc_data.py explains this name.
    ...added('PYTEST_PLUGINS', ',', 'pydoc_data'),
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
