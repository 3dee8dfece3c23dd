/** One Redis server that syncs every write before it answers, as conclave does, but does not replicate it. */
import { connect } from 'node:net';
import { freePorts, LOOPBACK, type Rival } from './rival.js';

const SYNCING = ['--appendonly', 'yes', '--appendfsync', 'always', '--save', ''];

export function redis(durability: readonly string[] = SYNCING): Rival {
  let port = 0;
  return {
    program: 'redis-server',
    description: 'one server, appendfsync always',
    variablePrefix: null,
    processes: async (folder) => {
      [port = 0] = await freePorts(1);
      const address = ['--port', String(port), '--bind', LOOPBACK];
      return [{ id: 'redis', options: [...address, '--dir', folder, ...durability] }];
    },
    target: async () => {
      if (!(await isListening(port))) return null;
      const servers = [{ host: LOOPBACK, port }];
      return { protocol: 'redis', servers, isSpread: false, password: null };
    },
  };
}

function isListening(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect(port, LOOPBACK, () => {
      socket.destroy();
      resolve(true);
    });
    socket.once('error', () => resolve(false));
  });
}
