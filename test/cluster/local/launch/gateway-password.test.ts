/** The password of the gateway to an attached etcd whose user has chosen none. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { recordOf, saveAttachment } from '../../../../src/cluster/local/attached/attach.js';
import { runGateway } from '../../../../src/cluster/local/attached/foreground.js';
import { startEachNode } from '../../../../src/cluster/local/launch/start-nodes.js';
import { takeNotices } from '../../../../src/cluster/local/registry/notices.js';
import { ETCD_CLUSTER_FILE } from '../../../../src/contracts/configuration/configuration.js';
import { Desk } from '../memory/desk.js';

const REQUEST = { name: 'default', etcd: { endpoints: ['http://127.0.0.1:1'] }, isGatewayKept: true };
const GENERATED = expect.stringMatching(/^\w{48}$/);

/** The gateway was attached without a password, and has now been started on a system that may not show who connects. */
async function started(showsUsers: boolean): Promise<Desk> {
  const desk = new Desk();
  saveAttachment(desk.home, await recordOf(desk.home, REQUEST), REQUEST);
  desk.system.showsUsers = showsUsers;
  await startEachNode(desk.home, desk.record(), ['gateway']);
  return desk;
}

const configured = ({ files, home }: Desk): unknown =>
  Object(files.readJson(home.nodeConfigurationFile('default', 'gateway'))).password;

test('a gateway gets no password where the system shows who connects', async () => {
  const desk = await started(true);
  expect([desk.record().password, configured(desk), takeNotices(desk.home)]).toEqual([undefined, null, []]);
});

test('elsewhere it gets one at its next start, and keeps it in the foreground', async () => {
  const desk = await started(false);
  const { password } = desk.record();
  expect([password, configured(desk)]).toEqual([GENERATED, password]);
  expect(takeNotices(desk.home)).toEqual([expect.stringContaining('gets a generated password')]);

  desk.files.save(join(desk.data('gateway'), ETCD_CLUSTER_FILE), '7');
  const controller = new AbortController();
  desk.onNode = () => controller.abort();
  await runGateway(desk.home, REQUEST, { timeoutMs: 1000, signal: controller.signal, onLog: () => {} });
  expect(desk.record().attached?.foreground).toBeDefined();
  expect([desk.record().password, configured(desk), takeNotices(desk.home)]).toEqual([
    password,
    password,
    [],
  ]);
});
