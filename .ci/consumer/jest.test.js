/** Jest with its default settings. */
const { NOW, scenario, TIMEOUT_MS, TITLE } = require('./scenario.js');

test(
  TITLE,
  async () => {
    jest.useFakeTimers({ now: NOW });
    await scenario(require('conclave'), require('conclave/raft'), require('conclave/ring'));
  },
  TIMEOUT_MS,
);
