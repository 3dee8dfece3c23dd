/**
 * While a gateway before 0.10.0 stops, it answers writes with TRYAGAIN, for which BullMQ fails a job that has run. So an upgrade holds
 * those writes back until their connections close, and clients send them to the new gateway. `CLIENT PAUSE` would end with the stop.
 */
import { ETCD_FIELDS } from '../../../contracts/report/etcd-report.js';
import { readFields } from '../../../contracts/report/fields.js';
import type { ClusterRecord } from '../registry/cluster-record.js';
import type { Home } from '../registry/home.js';
import { credentialsOf } from '../registry/password.js';

/** A hold ends by itself after two seconds, so a killed upgrade leaves no gateway that takes no writes. */
const RENEWAL_MS = 200;
const QUIET_MS = 200;
const WAIT_MS_MAX = 3000;

/** `restart` also runs if the gateway is down, or too old to hold writes. */
export async function withWritesHeld<T>(
  home: Home,
  record: ClusterRecord,
  restart: () => Promise<T>,
): Promise<T> {
  const [gateway] = record.members;
  const options = { ...credentialsOf(record), timeoutMs: WAIT_MS_MAX };
  const connection = gateway && (await home.machine.connectToNode(gateway, options).catch(() => undefined));
  if (connection === undefined) return restart();
  const hold = (): Promise<unknown> =>
    connection.call(['STAGE', 'HOLD', 'ON'], WAIT_MS_MAX).catch(() => undefined);
  const countCalls = async (): Promise<number> =>
    readFields(ETCD_FIELDS, await connection.call(['ETCD', 'STATUS'], WAIT_MS_MAX)).calls;
  const stopRenewing = home.machine.every(RENEWAL_MS, hold);
  try {
    await hold();
    // A write that already waits behind a running one is not held, so it must begin before the stop.
    await home.machine
      .pollUntil({ timeoutMs: WAIT_MS_MAX }, async () => {
        const before = await countCalls();
        await home.machine.sleep(QUIET_MS);
        return (await countCalls()) === before;
      })
      .catch(() => undefined);
    return await restart();
  } finally {
    stopRenewing();
    connection.close();
  }
}
