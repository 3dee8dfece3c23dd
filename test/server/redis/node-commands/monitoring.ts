/** A node with a client that monitors or follows its commands. */
import { type HostOptions, startHost } from '../harness.js';

export async function monitored(options: HostOptions = {}) {
  const host = await startHost(options);
  const [monitor, client] = [await host.connect(), await host.connect()];
  await monitor.ask('AUTH secret', 'MONITOR');
  const lines = async (count: number): Promise<string[]> =>
    (await monitor.next(count)).map((line) =>
      String(line).replace(/^\d{10}\.\d{6} \[(\d+) 127\.0\.0\.1:\d+\]/, '$1'),
    );
  return { client, host, lines, monitor };
}

export async function followed(options: HostOptions = {}, request = 'TRACE COMMANDS') {
  const host = await startHost(options);
  const [follower, client] = [await host.connect(), await host.connect()];
  await follower.ask(options.password ? 'HELLO 3 AUTH default secret' : 'HELLO 3', request);
  const seen = () => follower.pushes.map(([, json]) => JSON.parse(String(json)));
  const accountedFor = () => seen().reduce((sum, { count = 1 }) => sum + count, 0);
  return { accountedFor, client, follower, host, seen };
}
