/** Handles a deleted working directory, in which `process.cwd()` throws. Many libraries call it. */
const { isAbsolute } = require('node:path');

/** Changes to the root folder, unless CONCLAVE_HOME is relative to the deleted folder. */
function leaveDeletedFolder(process) {
  try {
    process.cwd();
  } catch {
    const home = process.env.CONCLAVE_HOME;
    if (home && !isAbsolute(home)) {
      process.stderr.write(
        `Error: CONCLAVE_HOME is ${home}, but the working directory it is relative to was deleted.\n` +
          'Change to another folder, or set CONCLAVE_HOME to an absolute path.\n',
      );
      process.exit(2);
    }
    process.chdir('/');
  }
}

module.exports = { leaveDeletedFolder };
