const assert = require('node:assert/strict');

const [path, code, planted] = process.argv.slice(2);
const report = require(path);
assert.deepEqual(
  { code, findings: report.findings?.map(({ harm, test }) => [harm, test.name]) },
  { code: '1', findings: [['applied twice', planted]] },
  JSON.stringify({ code, report }, null, 2),
);
