/** The session for the command line of the dashboard: plain text, without progress lines. */

import { readSwitch } from '../../cluster/api/settings.js';
import { openSession, type ReplSession } from './session/session.js';
import type { SessionOptions } from './session/session-options.js';

interface PanelOptions extends Pick<SessionOptions, 'table' | 'clusters' | 'timeoutMs' | 'wake'> {
  readonly cluster: string;
  /** In milliseconds; null: the `timeout` setting. */
  readonly timeout: number | null;
}

export function openPanelSession({ cluster, timeout, ...options }: PanelOptions): ReplSession {
  return openSession({
    ...options,
    isColoured: false,
    isShown: true,
    progressStream: null,
    settings: {
      cluster,
      consistency: 'linearizable',
      at: null,
      timeout,
      mode: 'text',
      timer: 'auto',
      output: null,
      // The panel has only a few rows.
      pretty: 'off',
      pager: 'off',
      'confirm-flush': readSwitch(options.clusters.settings, 'confirm-flush'),
    },
  });
}
