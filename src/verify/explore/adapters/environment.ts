/** The adapters come in through the environment, which reaches a test runner behind any script. */
import { delimiter } from 'node:path';
import { builtFile } from '../../../base/system/built-file.js';
import { nodeEnvironment } from './node-environment.js';

/** The whole environment, with what loads the adapters added to the user's own settings. */
export function adapterEnvironment(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const folder = builtFile('adapters');
  const added = (name: string, separator: string, value: string): NodeJS.ProcessEnv => ({
    [name]: environment[name] ? `${environment[name]}${separator}${value}` : value,
  });
  return {
    ...environment,
    ...nodeEnvironment(environment),
    ...added('PYTHONPATH', delimiter, folder),
    ...added('PYTEST_PLUGINS', ',', 'conclave_pytest'),
    // Python would leave the compiled adapter in the package.
    PYTHONDONTWRITEBYTECODE: '1',
    // The order of a set decides the order of commands, and the names of some parametrised tests.
    PYTHONHASHSEED: environment.PYTHONHASHSEED || '1',
    // RUBYOPT has no quotes for a path with spaces.
    ...added('RUBYLIB', delimiter, folder),
    ...added('RUBYOPT', ' ', '-rconclave_minitest'),
    // Go would answer from its test cache.
    ...added('GOFLAGS', ' ', '-count=1'),
  };
}
