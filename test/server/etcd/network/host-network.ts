/**
 * Hosts with a network namespace each, joined by veth pairs and a bridge. All of it is inside one container without a route to the
 * outside, and ends with the test. Not every kernel has netem, so wirefilter delays the packets, and nftables drops them.
 *
 *     eth0 of the host - veth - bridge - tap - vde_switch - wirefilter - tap - the bridge of all hosts
 */
import { execFile, spawn, spawnSync } from 'node:child_process';
import { existsSync, openSync } from 'node:fs';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { findProgram } from '../../../../src/base/system/programs.js';
import { type Container, canContain, startContainer } from '../../../commands/container.js';
import { temporaryFolder } from '../../../temporary-folder.js';

const KERNEL_PROBE = 'ip link add type veth && ip link add type bridge && ip tuntap add mode tap';

export const hasNetworkPrograms = ['ip', 'nft', 'vde_switch', 'wirefilter'].every(
  (program) => findProgram(program, process.env) !== null,
);
export const canBuildNetwork =
  canContain && spawnSync('unshare', ['--net', 'sh', '-c', KERNEL_PROBE]).status === 0;

/** Forwards the Unix socket that is its first argument to the port that is its second. */
const FORWARDER = `
  const net = require('node:net');
  net.createServer((client) => {
    const server = net.connect({ host: '127.0.0.1', port: process.argv[2], noDelay: true });
    require('node:stream').pipeline(client, server, client, () => undefined);
  }).listen(process.argv[1]);`;

export class HostNetwork {
  /** Each wirefilter takes commands on its standard input. */
  private readonly wires = new Map<string, Writable>();

  private constructor(
    /** It has the log of each program, and is deleted after they have ended. */
    readonly folder: string,
    private readonly container: Container,
    private readonly hosts: readonly string[],
  ) {}

  static async start(hosts: readonly string[]): Promise<HostNetwork> {
    const folder = temporaryFolder();
    // `ip netns` keeps its names in /run.
    const container = await startContainer(['processes', 'network'], 'mount -t tmpfs tmpfs /run');
    const network = new HostNetwork(folder, container, hosts);
    await network.run('ip link add name lan up type bridge');
    for (const host of hosts) await network.add(host);
    return network;
  }

  addressOf(host: string): string {
    return `10.0.0.${this.hosts.indexOf(host) + 1}`;
  }

  /** The program runs until the test ends, with no other variables than `PATH` and those that `command` begins with. */
  startOn(host: string, logName: string, command: readonly string[]): void {
    this.start(logName, ['ip', 'netns', 'exec', host, 'env', '-i', `PATH=${process.env.PATH}`, ...command]);
  }

  /** Returns the path of a Unix socket that leads to a port on the host's loopback. No fault affects that way. */
  expose(host: string, port: number): string {
    const path = join(this.folder, `${host}.sock`);
    this.startOn(host, `${host}-forwarder`, [process.execPath, '-e', FORWARDER, path, String(port)]);
    return path;
  }

  /** Each packet to or from the host takes `ms`, give or take a half. */
  delay(host: string, ms: number): void {
    this.wires.get(host)!.write(`delay ${ms}+${ms / 2}\n`);
  }

  /** Drops that share of the packets to and from the host. The receiver drops them, because the sender's kernel would tell TCP. */
  async lose(host: string, percent: number): Promise<void> {
    const rule = `numgen random mod 100 lt ${percent} drop`;
    for (const each of this.hosts)
      await this.filter(
        each,
        each === host ? `iifname eth0 ${rule}` : `ip saddr ${this.addressOf(host)} ${rule}`,
      );
  }

  /** The host gets no packet from the others, but they still get its own. */
  deafen(host: string, others: readonly string[]): Promise<void> {
    return this.filter(host, ...others.map((other) => `ip saddr ${this.addressOf(other)} drop`));
  }

  /** Answers each packet to the host with a reset, as a firewall does that has forgotten the connections. */
  reset(host: string): Promise<void> {
    return this.filter(host, 'iifname eth0 meta l4proto tcp reject with tcp reset');
  }

  unplug(host: string): Promise<void> {
    return this.run(`ip link set ${host}-veth down`);
  }

  /** Ends all faults, and gives each link the same delay. */
  async heal(delayMs: number): Promise<void> {
    for (const host of this.hosts) this.delay(host, delayMs);
    await this.run(
      ...this.hosts.flatMap((host) => [
        `ip link set ${host}-veth up`,
        `ip netns exec ${host} nft flush table ip faults`,
      ]),
    );
  }

  private async add(host: string): Promise<void> {
    await this.run(
      `ip netns add ${host}`,
      `ip link add name ${host}-bridge up type bridge`,
      `ip link add name ${host}-veth type veth peer name eth0 netns ${host}`,
      `ip tuntap add name ${host}-near mode tap`,
      `ip tuntap add name ${host}-far mode tap`,
      `ip link set ${host}-veth up master ${host}-bridge`,
      `ip link set ${host}-near up master ${host}-bridge`,
      `ip link set ${host}-far up master lan`,
      `ip -n ${host} address add ${this.addressOf(host)}/24 dev eth0`,
      `ip -n ${host} link set eth0 up`,
      `ip -n ${host} link set lo up`,
      `ip netns exec ${host} nft add table ip faults`,
      `ip netns exec ${host} nft 'add chain ip faults incoming { type filter hook input priority 0; }'`,
    );
    const hub = join(this.folder, `${host}-hub`);
    this.start(`${host}-hub`, ['vde_switch', '--hub', '--tap', `${host}-near`, '--sock', hub]);
    await expect.poll(() => existsSync(join(hub, 'ctl'))).toBe(true);
    this.wires.set(host, this.start(`${host}-wire`, ['wirefilter', '-v', `${hub}:tap://${host}-far`]));
  }

  private filter(host: string, ...rules: readonly string[]): Promise<void> {
    return this.run(...rules.map((rule) => `ip netns exec ${host} nft add rule ip faults incoming ${rule}`));
  }

  private async run(...lines: readonly string[]): Promise<void> {
    const [program, before] = this.container.inside.wrapper;
    await promisify(execFile)(program, [...before, 'sh', '-ec', lines.join('\n')]);
  }

  private start(logName: string, command: readonly string[]): Writable {
    const [program, before] = this.container.inside.wrapper;
    const log = openSync(join(this.folder, `${logName}.log`), 'a');
    return spawn(program, [...before, ...command], { stdio: ['pipe', log, log], detached: true }).stdin!;
  }
}
