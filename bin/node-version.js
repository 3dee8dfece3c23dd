/** Refuses versions of Node.js that are too old. */

/** For `zlib.crc32`. The same as `engines` in package.json. */
const TO_RUN = { purpose: 'conclave', minor20: 15, minor22: 2 };
/** For the bundler. */
const TO_BUILD = { purpose: 'Building conclave', minor20: 19, minor22: 12 };

/** Ends the process unless its Node.js is recent enough. */
function requireNode(process, { purpose, minor20, minor22 }) {
  const [major, minor] = process.versions.node.split('.').map(Number);
  if (major > 22 || (major === 22 && minor >= minor22) || (major === 20 && minor >= minor20)) return;
  const needed = major <= 20 ? `20.${minor20}` : `22.${minor22}`;
  process.stderr.write(
    `Error: ${purpose} needs Node.js ${needed} or newer, but this is ${process.versions.node}.\n`,
  );
  process.exit(1);
}

module.exports = { requireNode, TO_BUILD, TO_RUN };
