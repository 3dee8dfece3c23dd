#!/usr/bin/env node
// The files of this folder are CommonJS, because Node.js takes longer to start an ES module.
const { requireNode, TO_RUN } = require('./node-version.js');
const { leaveDeletedFolder } = require('./working-directory.js');

requireNode(process, TO_RUN);
leaveDeletedFolder(process);
// These are loaded late, because an old Node.js cannot parse them.
if (process.argv[2] === '__complete') {
  // Node.js has it since 22.8.
  require('node:module').enableCompileCache?.();
  void import('../dist/cli/complete.js');
} else void require('../dist/cli/launch.cjs').launch();
