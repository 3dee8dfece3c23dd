/** A handler that crashes has not passed the error on. */
import { describe, expect, test } from 'vitest';
import { defaultEffects } from '../../../../src/ui/cli/explore/explore-flags.js';
import { REMEDIES } from '../../../../src/verify/explore/judge/harm.js';
import { placed, testRun } from '../recorded.js';
import { type Body, exploreSuite } from '../simulated-suite.js';

const TEST = 'test/shop.js';
const MESSAGE = 'TypeError: error.response is undefined\nConnectionError: Connection closed by server.';

describe.each([
  ['lose-request', 'SET a = error'],
  ['lose-reply', 'SET a = OK'],
  ['failover', 'SET a = error READONLY'],
])('%s', (effect, now) => {
  /** `crash` is a stack as `placed` takes it, or null if the adapter does not say. */
  function explore(crash: string | null, sender = `app.js:1:save ${TEST}:5`) {
    const crashedAt = crash
      ?.split(' ')
      .filter(Boolean)
      .map((frame) => {
        const [file = '', line, name = ''] = frame.split(':');
        return { file, line: Number(line), function: name };
      });
    const failed = {
      result: 'failed',
      message: MESSAGE,
      isAssertion: false,
      ...(crashedAt && { crashedAt }),
    } as const;
    const body: Body = (fault) => placed(fault ? testRun(now, failed) : testRun('SET a = OK'), sender);
    const effects = defaultEffects().filter(({ words }) => words[0] === effect);
    return exploreSuite([{ body }], { effects }, undefined, TEST);
  }

  test.each([`app.js:3:save ${TEST}:5`, `app.js:3:save ${TEST}:6`, `app.js:3:log ${TEST}:5`, 'app.js:3:log'])(
    'a crash at %s is a finding, although its cause is the injected error',
    async (crash) => {
      expect(await explore(crash)).toMatchObject({
        findings: [
          { harm: 'wrong result', remedy: REMEDIES.handler, note: expect.stringContaining('app.js:3') },
        ],
        runs: [{ passedOnError: false }],
      });
    },
  );

  test('a crash is found in a program that has its code and its tests in one file', async () => {
    const { findings } = await explore(`${TEST}:3:save ${TEST}:5`, `${TEST}:1:save ${TEST}:5`);
    expect(findings).toMatchObject([{ remedy: REMEDIES.handler }]);
  });

  test.each([
    ['an error of the client, or one on purpose', ''],
    ['a test that trips over the result', `${TEST}:6`],
    ['a function of the test that does', `${TEST}:2:check ${TEST}:5`],
    ['the next call, to which the test passes the result', `app.js:9:show ${TEST}:6`],
  ])('%s is no crash of the handler', async (_, crash) => {
    expect(await explore(crash)).toMatchObject({ findings: [], undecided: [], unconfirmed: [] });
  });

  test.each([
    [null, 'unknown-error'],
    [`test/helper.js:2:check ${TEST}:5`, 'test-helper'],
  ])('a crash at %s is undecided', async (crash, exemption) => {
    expect(await explore(crash)).toMatchObject({ findings: [], undecided: [{ exemption }] });
  });
});
