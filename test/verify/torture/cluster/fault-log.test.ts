/** What is recorded of a fault: when it may have had an effect, and how many requests it met. */
import { expect, it } from 'vitest';
import { FaultLog, type Moment } from '../../../../src/verify/torture/cluster/fault-log.js';

const members = ['n1', 'n2', 'n3'];

/** The step is requested at 100 ms, has taken effect at 300 ms, and the run ends at 900 ms. A request is sent every 10 ms, and two are open. */
function logOf(text: string, nodes: readonly string[], away?: readonly string[]): FaultLog {
  const at = (fromMs: number): Moment => ({ fromMs, members, sent: fromMs / 10, open: 2 });
  let now = at(300);
  const log = new FaultLog(
    () => now,
    () => undefined,
  );
  log.begin(text, nodes, at(100), away);
  now = at(900);
  log.endAll();
  return log;
}

it('a fault may disturb requests before it is reported, but a rule meets only those after that', () => {
  const { disturbances, periods } = logOf('partition n1', members, ['n1']);
  expect(periods).toEqual([
    { text: 'partition n1', nodes: members, fromMs: 300, untilMs: 900, requests: 62 },
  ]);
  expect(disturbances).toMatchObject([{ nodes: ['n1'], members, fromMs: 100, untilMs: 900 }]);
});

it('a stop includes its drain, and a restart is over once it has taken effect', () => {
  expect(logOf('stop n1', ['n1']).periods).toMatchObject([{ fromMs: 100, untilMs: 900, requests: 82 }]);
  expect(logOf('restart all --rolling', members).periods).toMatchObject([
    { fromMs: 100, untilMs: 300, requests: 22 },
  ]);
});
