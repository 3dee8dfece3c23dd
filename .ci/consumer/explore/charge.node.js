const { afterEach, beforeEach, it } = require('node:test');

Object.assign(globalThis, { afterEach, beforeEach, it });
require('./charge.test.js');
