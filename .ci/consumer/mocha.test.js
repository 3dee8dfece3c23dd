/** Mocha with Sinon, whose fake timers also replace `process.nextTick`. */
const sinon = require('sinon');
const { NOW, scenario, TIMEOUT_MS, TITLE } = require('./scenario.js');

it(TITLE, async () => {
  const clock = sinon.useFakeTimers({ now: NOW });
  try {
    await scenario(require('conclave'), require('conclave/raft'), require('conclave/ring'));
  } finally {
    clock.restore();
  }
}).timeout(TIMEOUT_MS);
