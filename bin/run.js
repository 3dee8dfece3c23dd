#!/usr/bin/env node
// The files of this folder are CommonJS, because Node.js takes longer to start an ES module.
const { requireNode } = require('./node-version.js');
const { leaveDeletedFolder } = require('./working-directory.js');

requireNode(process);
leaveDeletedFolder(process);
// These are loaded late, because an old Node.js cannot parse them.
if (process.argv[2] === '__complete') {
  require('node:module').enableCompileCache();
  void import('../dist/cli/complete.js');
} else void require('../dist/cli/launch.cjs').launch();
