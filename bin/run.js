#!/usr/bin/env node
import module from 'node:module';
import { requireNode, TO_RUN } from './node-version.js';
import { leaveDeletedFolder } from './working-directory.js';

requireNode(process, TO_RUN);
leaveDeletedFolder(process);
// Node.js has it since 22.8.
module.enableCompileCache?.();
// Imported late, because an old Node.js cannot load them.
if (process.argv[2] === '__complete') await import('../dist/cli/complete.js');
else {
  const { setUserDefaults } = await import('../dist/cli/unknown-user.js');
  const removeUserDefaults = setUserDefaults(process.env);
  const { execute } = await import('../dist/cli/execute.js');
  await execute({ dir: import.meta.url, removeUserDefaults });
}
