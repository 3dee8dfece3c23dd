/** A real etcd with TLS and a password, and the files that its clients need. */
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { certify, saveCertified } from '../../certificates.js';
import { RestartableProcess } from './etcd-cluster.js';

const START_MS_MAX = 30_000;
/** With the rights of an application that may use the keys of conclave only. */
export const USER = 'app';
export const PASSWORD = 'correct horse';

export class SecuredEtcd {
  readonly folder = mkdtempSync(join(tmpdir(), 'conclave-tls-'));
  private readonly issuer = certify('authority');
  readonly authority = saveCertified(this.folder, this.issuer)[0];
  private readonly member: RestartableProcess;

  /** `days`: how long the certificate of the server is valid; negative: it has expired. */
  constructor(
    private readonly ports: readonly [client: number, peer: number],
    days = 1,
  ) {
    const [certificate, key] = saveCertified(this.folder, certify('server', { issuer: this.issuer, days }));
    const [peerUrl, url] = [`http://127.0.0.1:${ports[1]}`, this.url];
    const options = [
      ...['--name', 'secured', '--data-dir', join(this.folder, 'data'), '--log-level', 'error'],
      ...['--listen-client-urls', url, '--advertise-client-urls', url],
      ...['--listen-peer-urls', peerUrl, '--initial-advertise-peer-urls', peerUrl],
      ...['--initial-cluster', `secured=${peerUrl}`, '--cert-file', certificate, '--key-file', key],
    ];
    this.member = new RestartableProcess('etcd', options, join(this.folder, 'log'));
    this.member.start();
  }

  get url(): string {
    return `https://127.0.0.1:${this.ports[0]}`;
  }

  /** The path of a new file with this content, which only its owner may read. */
  file(name: string, content: string): string {
    const path = join(this.folder, name);
    writeFileSync(path, content, { mode: 0o600 });
    return path;
  }

  /** Requires a password from now on. Waits until etcd has started. */
  async requirePassword(): Promise<void> {
    const name = USER;
    const permission = { permType: 'READWRITE', key: base64('conclave/'), range_end: base64('conclave0') };
    const steps: readonly (readonly [path: string, body: unknown])[] = [
      ['user/add', { name: 'root', password: 'root' }],
      ['role/add', { name: 'root' }],
      ['user/grant', { user: 'root', role: 'root' }],
      ['user/add', { name, password: PASSWORD }],
      ['role/add', { name }],
      ['role/grant', { name, perm: permission }],
      ['user/grant', { user: name, role: name }],
      ['enable', {}],
    ];
    const deadline = performance.now() + START_MS_MAX;
    for (const [path, body] of steps) {
      for (;;) {
        const { answer, status } = await this.post(`/v3/auth/${path}`, body).catch((error) => ({
          answer: String(error),
          status: 0,
        }));
        if (status === 200 || answer.includes('already')) break;
        if (performance.now() > deadline) throw new Error(`${path}: ${answer}`);
        await sleep(50);
      }
    }
  }

  /** Gives the user of the application another password. */
  async changePassword(password: string): Promise<void> {
    const { answer } = await this.post('/v3/auth/authenticate', { name: 'root', password: 'root' });
    const { token } = JSON.parse(answer) as { token: string };
    const change = await this.post('/v3/auth/user/changepw', { name: USER, password }, token);
    if (change.status !== 200) throw new Error(change.answer);
  }

  async stop(): Promise<void> {
    await this.member.kill();
    rmSync(this.folder, { recursive: true, force: true });
  }

  private async post(
    path: string,
    body: unknown,
    token?: string,
  ): Promise<{ readonly status: number; readonly answer: string }> {
    const headers = token === undefined ? {} : { authorization: token };
    const call = request(`${this.url}${path}`, {
      method: 'POST',
      ca: readFileSync(this.authority),
      headers,
    });
    call.end(JSON.stringify(body));
    const [response] = await once(call, 'response');
    return { status: response.statusCode, answer: await text(response) };
  }
}

function base64(value: string): string {
  return Buffer.from(value).toString('base64');
}
