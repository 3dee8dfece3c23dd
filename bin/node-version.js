/** Refuses versions of Node.js that are too old. Those must be able to parse this file. */
const { engines } = require('../package.json');

/** Ends the process unless its Node.js is recent enough. */
function requireNode(process) {
  const needed = Number(engines.node.replace('>=', ''));
  if (Number.parseInt(process.versions.node, 10) >= needed) return;
  process.stderr.write(
    `Error: conclave needs Node.js ${needed} or newer, but this is ${process.versions.node}.\n`,
  );
  process.exit(1);
}

module.exports = { requireNode };
