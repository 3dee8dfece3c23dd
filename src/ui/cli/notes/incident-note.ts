/** The one note which says that the cluster has failed the application, although no one has injected a fault. */
import { pagePath } from '../../../base/system/page-path.js';
import { toPrintableText } from '../../../base/text/printable.js';
import { wrapWords } from '../../../base/text/text-width.js';
import type { Incident, Observer } from '../../../cluster/api/observer.js';

const PAGE = 'docs/troubleshooting.md';
/** With its indent, a line has at most 80 columns. */
const COLUMNS = 78;

export class IncidentNote {
  private isWritten = false;
  private stop: (() => void) | null = null;

  /** Call it before the command starts. A series of runs calls it for each, and still gets one note. */
  async begin(observer: Pick<Observer, 'followIncidents'>, write: (text: string) => void): Promise<void> {
    this.end();
    if (this.isWritten) return;
    try {
      this.stop = await observer.followIncidents((incident) => {
        this.isWritten = true;
        write(formatIncident(incident));
      });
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
  const lines = [`Note: ${cause}`, ...effect, consequence ?? advice].flatMap((text) =>
    wrapWords(toPrintableText(text), COLUMNS),
  );
  return `${[...lines, `See ${pagePath(PAGE)}`].join('\n  ')}\n`;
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
    case 'tls':
      return ['a client has failed its handshake.', 'Check its address, and which authority it trusts.'];
    case 'script':
      return [
        'a script has exceeded its time, where Redis would let it continue.',
        'Let each call of the script do less work.',
      ];
  }
}
