/** How a gateway finds out that etcd refuses all writes, even if no one asks it for its status. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { NO_SPACE } from '../../../src/contracts/etcd/messages.js';
import type { EtcdClient } from '../../../src/server/etcd/client/etcd-client.js';
import { QuotaAlarm } from '../../../src/server/etcd/writes/quota-alarm.js';

type Answer = { readonly alarms: readonly { readonly type: number }[] } | null;

/** `answers`: one for each call; null: the call fails. */
function alarmWith(...answers: Answer[]): QuotaAlarm {
  const ask: EtcdClient['ask'] = async () =>
    (answers.shift() as never) ?? { type: 'notDone', reason: 'unreachable' };
  return new QuotaAlarm({ ask });
}

it('asks etcd until the alarm is raised', async () => {
  const alarm = alarmWith({ alarms: [] }, null, { alarms: [{ type: 2 }] }, { alarms: [{ type: NO_SPACE }] });
  const seen: boolean[] = [];
  while (seen.length < 4) {
    alarm.check();
    await nextTurn();
    seen.push(alarm.isRaised);
  }
  expect(seen).toEqual([false, false, false, true]);
});
