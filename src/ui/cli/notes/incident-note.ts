/** The one note which says that the cluster has failed the application, although no one has injected a fault, and one for each mistake with TLS. */

import { pagePath } from '../../../base/system/page-path.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { wrapWords } from '../../../base/text/text-width.js';
import type { Incident, Observer } from '../../../cluster/api/observer.js';
import type { TlsMistake } from '../../../contracts/report/tls-mistakes.js';

const PAGE = 'docs/troubleshooting.md';
/** With its indent, a line has at most 80 columns. */
const COLUMNS = 78;

const TRUST =
  'Let it trust the authority of the certificate, which REDIS_CA_FILE names unless it is your own. It must also connect by a name that the certificate has, even to the nodes of a cluster.';
const MISTAKES: Readonly<Record<TlsMistake, readonly [cause: string, advice: string]>> = {
  'plain text': [
    'a client spoke plain text, but the cluster speaks only TLS.',
    'Let it use REDIS_URL, which begins with rediss://, or turn on its option for TLS.',
  ],
  'unwanted TLS': [
    'a client spoke TLS, but the cluster speaks plain text.',
    'Start the cluster with --tls, or turn off TLS in the client.',
  ],
  'rejected certificate': ["a client rejected the cluster's certificate.", TRUST],
  'closed handshake': [
    'a client hung up during the TLS handshake, as Node.js does when it rejects the certificate.',
    `If the client reports an error: ${TRUST.replace('Let', 'let')}`,
  ],
  'client certificate': [
    'a client had no certificate that the cluster accepts.',
    'Give it one that the authority in --tls-ca-cert-file has signed, with its key.',
  ],
  'old protocol': [
    'a client offered only versions of TLS before 1.2.',
    'Allow TLS 1.2 in it, or upgrade it.',
  ],
};

export class IncidentNote {
  /** Those that were noted. Each shows that a client has found the cluster. */
  readonly mistakes = new Set<TlsMistake>();
  private isWritten = false;
  private stop: (() => void) | null = null;

  /** Call it before the command starts. A series of runs calls it for each, and still gets one note. */
  async begin(observer: Pick<Observer, 'followIncidents'>, write: (text: string) => void): Promise<void> {
    this.end();
    try {
      this.stop = await observer.followIncidents(
        (incident) => {
          if (!this.isWritten) write(formatIncident(incident));
          this.isWritten = true;
        },
        (mistake) => {
          if (!this.mistakes.has(mistake)) write(formatMistake(mistake));
          this.mistakes.add(mistake);
        },
      );
    } catch (error) {
      // A note is not worth the end of the application.
      write(`Warning: conclave cannot note failures of the cluster: ${(error as Error).message}\n`);
    }
  }

  /** Writes the note if it is still due. */
  end(): void {
    const { stop } = this;
    this.stop = null;
    stop?.();
  }
}

/** `consequence` replaces the advice if conclave deals with the incident itself. */
export function formatIncident(incident: Incident, consequence?: string): string {
  const [cause, advice] = explain(incident);
  const effect = incident.effect === null ? [] : [`${incident.effect}.`];
  return formatNote([cause, ...effect, consequence ?? advice], PAGE);
}

export function formatMistake(mistake: TlsMistake): string {
  return formatNote(MISTAKES[mistake], 'docs/developing/tls.md');
}

function formatNote([cause, ...rest]: readonly string[], page: string): string {
  const lines = [`Note: ${cause}`, ...rest].flatMap((text) => wrapWords(toPrintableText(text), COLUMNS));
  return `${[...lines, `See ${pagePath(page)}`].join('\n  ')}\n`;
}

function explain({ cause, processes }: Incident): readonly [cause: string, advice: string] {
  const names = new Intl.ListFormat('en-GB').format(processes);
  switch (cause) {
    case 'ended':
      return [
        `${names} ended, although no fault was injected.`,
        'The cause is a crash, a lack of memory, or a signal from outside conclave. Clients may have lost connections. To get a whole cluster again, restart this command.',
      ];
    case 'paused':
      return [
        `a signal from outside conclave has paused ${names}.`,
        'To resume a paused process, send it SIGCONT.',
      ];
    case 'outage':
      return [
        'the cluster could not serve a client, although no fault was injected.',
        'A node was probably too slow. Check whether the machine is overloaded, or whether one command keeps a node busy for seconds.',
      ];
    case 'limit':
      return [
        'a client has exceeded a limit of the cluster.',
        'Send less at a time, read replies sooner, or close unused connections.',
      ];
    case 'script':
      return [
        'a script has exceeded its time, where Redis would let it continue.',
        'Let each call of the script do less work.',
      ];
  }
}
