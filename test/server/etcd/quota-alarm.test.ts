/** How a gateway finds out that etcd refuses all writes, even if no one asks it for its status. */
import { expect, it } from 'vitest';
import { NO_SPACE } from '../../../src/contracts/etcd/messages.js';
import type { EtcdClient } from '../../../src/server/etcd/client/etcd-client.js';
import { QuotaAlarm } from '../../../src/server/etcd/writes/quota-alarm.js';

type Answer = { readonly alarms: readonly { readonly type: number }[] } | null;

/** `answers`: one for each call; null: the call fails. */
function alarmWith(...answers: Answer[]): QuotaAlarm {
  const call: EtcdClient['call'] = (_method, _request, _options, done, failed) => {
    const answer = answers.shift();
    if (answer) done(answer as never);
    else failed({ type: 'notDone', reason: 'unreachable' });
  };
  return new QuotaAlarm({ call });
}

it('asks etcd until the alarm is raised', () => {
  const alarm = alarmWith({ alarms: [] }, null, { alarms: [{ type: 2 }] }, { alarms: [{ type: NO_SPACE }] });
  const seen = [0, 1, 2, 3].map(() => {
    alarm.check();
    return alarm.isRaised;
  });
  expect(seen).toEqual([false, false, false, true]);
});
