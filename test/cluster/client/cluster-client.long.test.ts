import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { ErrorReply, OK } from '../../../src/base/resp/reply.js';
import { processHost } from '../../../src/base/system/process-host.js';
import type { NodeAddress } from '../../../src/cluster/api/backend.js';
import { ClientError, withClusterOption } from '../../../src/cluster/api/client-error.js';
import { ConnectionSettings } from '../../../src/cluster/api/connection-commands.js';
import { ClusterClient } from '../../../src/cluster/client/cluster-client.js';
import type { ClusterClientOptions } from '../../../src/cluster/client/failover.js';
import { clusterError } from '../../../src/cluster/client/translate-errors.js';
import { eventually } from '../../eventually.js';
import { useSteadyClock } from '../../steady-clock.js';
import { type Behaviour, deadAddress, greeting, ListeningNode } from './listening-node.js';

const nodes: ListeningNode[] = [];
const clients: ClusterClient[] = [];

async function listen(id: string, behaviour: Behaviour): Promise<ListeningNode> {
  const node = await ListeningNode.start(id, behaviour);
  nodes.push(node);
  return node;
}

function open(
  members: ReadonlyArray<ListeningNode | NodeAddress>,
  options: Partial<ClusterClientOptions> = {},
): ClusterClient {
  const client = new ClusterClient({
    host: processHost,
    members: () => members.map((member) => (member instanceof ListeningNode ? member.address : member)),
    password: null,
    consistency: 'linearizable',
    timeoutMs: 10_000,
    ...options,
  });
  clients.push(client);
  return client;
}

// After a stall, the client would greet a second node, or run out of time.
beforeEach(() => useSteadyClock());

afterEach(async () => {
  for (const client of clients.splice(0)) client.close();
  await Promise.all(nodes.splice(0).map((node) => node.stop()));
});

/** Resolves after `ms`, however busy the machine is. */
function eventuallyOk(ms: number): Promise<typeof OK> {
  return new Promise((resolve) => setTimeout(() => resolve(OK), ms));
}

const well: Behaviour = greeting(() => OK);
const silent: Behaviour = () => undefined;
const answering = (message: string): Behaviour => greeting(() => new ErrorReply(message, 'received'));

describe('choosing a node', () => {
  it('uses the first node that is alive, and keeps using it', async () => {
    const second = await listen('n2', well);
    const third = await listen('n3', well);
    const client = open([await deadAddress('n1'), second, third]);
    expect(client.connectedTo).toBeNull();
    await expect(client.call(['SET', 'a', '1'])).resolves.toBe(OK);
    await expect(client.call(['SET', 'a', '2'])).resolves.toBe(OK);
    expect(client.connectedTo?.id).toBe('n2');
    expect(second.requests.map(([name]) => name)).toEqual(['HELLO', 'SET', 'SET']);
    // On a busy machine the third may complete its handshake too, if the second is slow.
    expect(third.commands).toEqual([]);
  });

  it('repeats the last value of each setting on the next node', async () => {
    const [first, second] = [await listen('n1', well), await listen('n2', well)];
    const client = open([first, second], { settings: new ConnectionSettings() });
    for (const line of ['SELECT 1', 'CLIENT SETNAME a', 'CLIENT SETNAME b', 'SELECT 2'])
      await client.call(line.split(' '));
    await first.stop();
    await client.call(['GET', 'a']);
    expect(second.requests.map((words) => words.join(' '))).toEqual([
      'HELLO 3 SETNAME conclave-tool',
      'CLIENT SETNAME b',
      'SELECT 2',
      'GET a',
    ]);
  });

  it('is not delayed by a node that accepts connections but never answers', async () => {
    const client = open([await listen('n1', silent), await listen('n2', well)], { timeoutMs: 600_000 });
    await expect(client.call(['SET', 'a', '1'])).resolves.toBe(OK);
    expect(client.connectedTo?.id).toBe('n2');
  });

  it('cancels the other attempts once a node has answered', async () => {
    const slow = await listen('n1', silent);
    const client = open([slow, await listen('n2', well)], { timeoutMs: 600_000 });
    await client.call(['SET', 'a', '1']);
    // Long before the deadline: open attempts must not keep a finished command line from exiting.
    await eventually(() => expect(slow.sockets.size).toBe(0));
    expect(slow.commands).toEqual([]);
    expect(client.connectedTo?.id).toBe('n2');
  });

  it('sends a read to another node if the first does not answer, and keeps using that node', async () => {
    const client = open([await listen('n1', greeting(silent)), await listen('n2', well)], {
      timeoutMs: 600_000,
    });
    await expect(client.call(['GET', 'a'])).resolves.toBe(OK);
    expect(client.connectedTo?.id).toBe('n2');
  });

  it('asks no second node for a read that only takes as long as the tempo demands', async () => {
    const slow = greeting(() => eventuallyOk(1300));
    const options = { messageDelayMs: 10_000, timeoutMs: 600_000 };
    const client = open([await listen('n1', slow), await listen('n2', well)], options);
    await expect(client.call(['GET', 'a'])).resolves.toBe(OK);
    expect(client.connectedTo?.id).toBe('n1');
  });

  it('still accepts the answer of the first node if no other answers', async () => {
    const slow = greeting(() => eventuallyOk(1500));
    const client = open([await listen('n1', slow), await deadAddress('n2')], { timeoutMs: 600_000 });
    await expect(client.call(['GET', 'a'])).resolves.toBe(OK);
    expect(client.connectedTo?.id).toBe('n1');
  });

  it('sends a write to another node if its own stopped answering earlier', async () => {
    let isFrozen = false;
    const first = await listen(
      'n1',
      greeting(() => (isFrozen ? undefined : OK)),
    );
    const second = await listen('n2', well);
    const client = open([first, second], { timeoutMs: 600_000 });
    await client.call(['SET', 'a', '1']);
    vi.advanceTimersByTime(1100);
    isFrozen = true;
    await expect(client.call(['SET', 'a', '2'])).resolves.toBe(OK);
    expect(client.connectedTo?.id).toBe('n2');
    // Never sent to the first node, which may resume and run it.
    expect(first.requests.filter(([name]) => name === 'SET')).toHaveLength(1);
    expect(second.commands).toEqual(['SET']);
  });

  it('never sends a write to a second node', async () => {
    const second = await listen('n2', well);
    const client = open([await listen('n1', greeting(silent)), second], { timeoutMs: 1500 });
    await expect(client.call(['SET', 'a', '1'])).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    expect(second.requests).toEqual([]);
  });

  it('finds the present members after all that it knew were removed', async () => {
    const former = await listen('n1', well);
    const members = [former];
    const client = open(members);
    await client.call(['SET', 'a', '1']);
    members.splice(0, 1, await listen('n4', well));
    await former.stop();
    await eventually(() => expect(client.connectedTo).toBeNull());
    await expect(client.call(['SET', 'a', '2'])).resolves.toBe(OK);
    expect(client.connectedTo?.id).toBe('n4');
  });

  it('tries members that joined during the call', async () => {
    const joined = await listen('n4', well);
    const members: ListeningNode[] = [];
    members.push(
      await listen(
        'n1',
        greeting(() => {
          members.splice(0, 1, joined);
          return new ErrorReply('CLUSTERDOWN this node was removed', 'received');
        }),
      ),
    );
    await expect(open(members).call(['SET', 'a', '1'])).resolves.toBe(OK);
    expect(joined.commands).toEqual(['SET']);
  });

  it('reports for every node why it cannot be reached', async () => {
    const client = open([await deadAddress('n1'), await deadAddress('n2')]);
    await expect(client.call(['GET', 'a'])).rejects.toMatchObject({
      code: 'UNREACHABLE',
      message: expect.stringMatching(/n1 .*ECONNREFUSED.*; n2 .*ECONNREFUSED/),
      hint: expect.stringContaining('conclave up'),
    });
  });

  it('reports a wrong password rather than a stopped node', async () => {
    const locked = await listen(
      'n2',
      greeting(() => OK, 'sesame'),
    );
    const client = open([await deadAddress('n1'), locked]);
    await expect(client.call(['GET', 'a'])).rejects.toMatchObject({ code: 'WRONG_PASSWORD' });
  });

  it('requests stale reads on each connection it opens', async () => {
    const first = await listen('n1', well);
    await open([first], { consistency: 'stale' }).call(['GET', 'a']);
    expect(first.requests.map(([name]) => name)).toEqual(['HELLO', 'READONLY', 'GET']);
  });

  it('connects to another node after its node has died', async () => {
    const first = await listen('n1', well);
    const second = await listen('n2', well);
    const client = open([first, second]);
    await client.call(['SET', 'a', '1']);
    await first.stop();
    await eventually(() => expect(client.connectedTo).toBeNull());
    await expect(client.call(['SET', 'a', '2'])).resolves.toBe(OK);
    expect(client.connectedTo?.id).toBe('n2');
  });

  it('replaces a paused node by one that answers', async () => {
    let isPaused = false;
    const first = await listen('n1', (request, socket) => (isPaused ? undefined : well(request, socket)));
    const second = await listen('n2', well);
    const client = open([first, second], { timeoutMs: 600 });
    await client.call(['GET', 'a']);
    isPaused = true;
    await expect(client.call(['GET', 'a'])).rejects.toMatchObject({ code: 'TIMEOUT' });
    await expect(client.call(['SET', 'a', '1'])).resolves.toBe(OK);
    expect(client.connectedTo?.id).toBe('n2');
    client.close();
    await eventually(() => expect(first.sockets.size).toBe(0));
  });

  it('uses one connection for calls that start at the same time', async () => {
    const first = await listen('n1', well);
    const client = open([first]);
    await Promise.all(Array.from({ length: 20 }, () => client.call(['INCR', 'a'])));
    expect(first.commands).toHaveLength(20);
    expect(first.requests.filter(([name]) => name === 'HELLO')).toHaveLength(1);
    await eventually(() => expect(first.sockets.size).toBe(1));
  });
});

describe('trying another node', () => {
  it('happens if the first node has no leader, since nothing was done there', async () => {
    const isolated = await listen('n1', answering('CLUSTERDOWN no leader within 50 ms'));
    const second = await listen('n2', well);
    const client = open([isolated, second]);
    await expect(client.call(['SET', 'a', '1'])).resolves.toBe(OK);
    expect(isolated.commands).toEqual(['SET']);
    await expect(client.call(['SET', 'a', '2'])).resolves.toBe(OK);
    expect(isolated.commands).toEqual(['SET']);
  });

  it('ends when every node has refused', async () => {
    const down = answering('CLUSTERDOWN no quorum within 50 ms');
    const three = [await listen('n1', down), await listen('n2', down), await listen('n3', down)];
    await expect(open(three).call(['SET', 'a', '1'])).rejects.toMatchObject({
      code: 'NO_QUORUM',
      message: expect.stringMatching(/^n3 .*: no quorum within 50 ms$/),
    });
    for (const node of three) expect(node.commands).toEqual(['SET']);
  });

  it('does not happen if there is no time to wait for a second refusal', async () => {
    const slowly = greeting(() => {
      vi.advanceTimersByTime(1000);
      return new ErrorReply('CLUSTERDOWN no leader within 1000 ms');
    });
    const first = await listen('n1', slowly);
    const second = await listen('n2', silent);
    await expect(open([first, second], { timeoutMs: 1900 }).call(['SET', 'a', '1'])).rejects.toMatchObject({
      code: 'NO_QUORUM',
    });
    expect(second.requests).toEqual([]);
  });

  it('happens for a read whose connection broke', async () => {
    const dying = await listen(
      'n1',
      greeting((_, socket) => void socket.destroy()),
    );
    const second = await listen(
      'n2',
      greeting(() => 'value'),
    );
    await expect(open([dying, second]).call(['GET', 'a'])).resolves.toBe('value');
    expect(dying.commands).toEqual(['GET']);
  });

  it('never happens for a write whose outcome is unknown', async () => {
    const second = await listen('n2', well);
    const cases: Array<[Behaviour, number]> = [
      [greeting((_, socket) => void socket.destroy()), 10_000],
      [greeting((_, socket) => void socket.end('+O')), 10_000],
      [greeting(() => Buffer.from('garbage\r\n')), 10_000],
      [greeting(() => undefined), 500],
      [answering('UNKNOWNOUTCOME the leader was lost'), 10_000],
    ];
    for (const [behaviour, timeoutMs] of cases) {
      const first = await listen('n1', behaviour);
      await expect(open([first, second], { timeoutMs }).call(['SET', 'a', '1'])).rejects.toMatchObject({
        code: 'UNKNOWN_OUTCOME',
        hint: expect.stringContaining('read the key'),
      });
      expect(first.commands).toEqual(['SET']);
    }
    expect(second.requests).toEqual([]);
  });

  it('a read that takes too long times out', async () => {
    const slow = await listen(
      'n1',
      greeting(() => undefined),
    );
    await expect(open([slow], { timeoutMs: 500 }).call(['GET', 'a'])).rejects.toMatchObject({
      code: 'TIMEOUT',
    });
  });
});

describe('refusals', () => {
  it('retries on an overloaded cluster until it accepts the command', async () => {
    let refusalsLeft = 3;
    const busy = await listen(
      'n1',
      greeting(() => {
        refusalsLeft -= 1;
        return refusalsLeft >= 0 ? new ErrorReply('TRYAGAIN too much in flight') : OK;
      }),
    );
    await expect(open([busy]).call(['SET', 'a', '1'])).resolves.toBe(OK);
    expect(busy.commands).toHaveLength(4);
  });

  it('stops retrying when the time is up', async () => {
    const busy = await listen('n1', answering('TRYAGAIN too much in flight'));
    await expect(open([busy], { timeoutMs: 400 }).call(['SET', 'a', '1'])).rejects.toMatchObject({
      code: 'OVERLOADED',
      message: expect.stringContaining('too much in flight'),
    });
    expect(busy.commands.length).toBeGreaterThan(1);
  });

  it('does not send a write again if the pause before that has used up the time', async () => {
    const busy = await listen('n1', answering('TRYAGAIN too much in flight'));
    const client = open([busy], { timeoutMs: 10_000 });
    client.watcher = () => () => void setImmediate(() => vi.advanceTimersByTime(10_000));
    await expect(client.call(['SET', 'a', '1'])).rejects.toMatchObject({ code: 'OVERLOADED' });
    expect(busy.commands).toEqual(['SET']);
  });

  it('does not retry a command that the engine does not support', async () => {
    const node = await listen('n1', answering('NOTSUPPORTED transactions'));
    const other = await listen('n2', well);
    await expect(open([node, other]).call(['MULTI'])).rejects.toMatchObject({ code: 'NOT_SUPPORTED' });
    expect(node.commands).toHaveLength(1);
    expect(other.requests).toEqual([]);
  });

  it('returns errors in the command itself as answers', async () => {
    const node = await listen('n1', answering('WRONGTYPE Operation against a key'));
    await expect(open([node]).call(['INCR', 'a'])).resolves.toBeInstanceOf(ErrorReply);
  });
});

describe('closing', () => {
  it('rejects pending and later calls', async () => {
    const node = await listen(
      'n1',
      greeting(() => undefined),
    );
    const client = open([node]);
    const waiting = client.call(['SET', 'a', '1']);
    await eventually(() => expect(node.commands).toEqual(['SET']));
    client.close();
    await expect(waiting).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    await expect(client.call(['SET', 'a', '1'])).rejects.toMatchObject({ code: 'UNREACHABLE' });
    await eventually(() => expect(node.sockets.size).toBe(0));
  });
});

describe('closing while connecting', () => {
  it('rejects the call at once, although the node never answers', async () => {
    const node = await listen('n1', silent);
    const client = open([node], { timeoutMs: 600_000 });
    const waiting = client.call(['SET', 'a', '1']);
    await eventually(() => expect(node.requests).toHaveLength(1));
    client.close();
    await expect(waiting).rejects.toMatchObject({ code: 'UNREACHABLE' });
    await eventually(() => expect(node.sockets.size).toBe(0));
  });
});

describe('a command that is bound to its connection', () => {
  const bound = { isBound: true };

  it('uses the connection of the last call', async () => {
    const node = await listen('n1', well);
    const client = open([node]);
    await client.call(['MULTI']);
    await expect(client.call(['SET', 'a', '1'], bound)).resolves.toBe(OK);
    expect(node.requests.map(([name]) => name)).toEqual(['HELLO', 'MULTI', 'SET']);
  });

  it('is not sent if that connection was lost', async () => {
    const first = await listen('n1', well);
    const second = await listen('n2', well);
    const client = open([first, second]);
    await client.call(['MULTI']);
    await first.stop();
    await eventually(() => expect(client.connectedTo).toBeNull());
    await expect(client.call(['SET', 'a', '1'], bound)).rejects.toMatchObject({ code: 'UNREACHABLE' });
    expect(second.requests).toEqual([]);
  });

  it('is not tried on another node, whatever the first one answers', async () => {
    const second = await listen('n2', well);
    const first = await listen(
      'n1',
      greeting(([name]) => (name === 'MULTI' ? OK : new ErrorReply('CLUSTERDOWN no leader'))),
    );
    const client = open([first, second]);
    await client.call(['MULTI']);
    await expect(client.call(['EXEC'], bound)).rejects.toMatchObject({ code: 'NO_QUORUM' });
    expect(second.requests).toEqual([]);
  });
});

it('what a node suggests instead of an unsupported command becomes the hint', () => {
  const reply = new ErrorReply('NOTSUPPORTED etcd cannot combine them. Use them without MULTI');
  const address = { id: 'n1', host: '127.0.0.1', clientPort: 1 };
  expect(clusterError(reply, address)).toMatchObject({
    message: 'n1 (127.0.0.1:1) answered: etcd cannot combine them',
    hint: 'Use them without MULTI',
  });
  expect(clusterError(new ErrorReply('NOTSUPPORTED not here'), address)?.hint).toContain('COMMAND LIST');
});

it('the commands in a hint name the cluster', () => {
  const hintOf = (text: string): string =>
    withClusterOption(new ClientError('NO_QUORUM', 'no', text), ' -c prod').hint;
  expect(hintOf('see `conclave status`; start it with `conclave node start`')).toBe(
    'see `conclave status -c prod`; start it with `conclave node start -c prod`',
  );
  expect(hintOf('try `conclave exec -- COMMAND LIST`')).toBe('try `conclave exec -c prod -- COMMAND LIST`');
});
