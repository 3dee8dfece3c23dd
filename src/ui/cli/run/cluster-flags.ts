/** The flags that shape the temporary cluster of a command. */

import { boolean, custom } from '@oclif/core/flags';
import { attempt, usageError } from '../../../base/errors/user-error.js';
import { checkProtected, isBeyondLoopback } from '../../../base/system/bind-address.js';
import {
  describeUnusable,
  PROJECT_FILE,
  type Project,
  readSwitch,
  type Settings,
} from '../../../cluster/api/settings.js';
import { tlsAfter } from '../../../cluster/api/tls.js';
import { checkSettings } from '../../../cluster/settings/read-settings.js';
import { faultWordsOf } from '../../../contracts/faults/fault-words.js';
import { readFault } from '../../../contracts/faults/plan-fault.js';
import { type ClusterSettings, settingsFor } from '../../../contracts/settings/cluster-settings.js';
import type { TrialNotes, TrialSetup } from '../../../verify/chaos/trial.js';
import { BaseCommand } from '../base-command.js';
import { settingFlags } from '../clusters/setting-flags.js';
import { plannedZoneWarning } from '../clusters/zones-text.js';
import { reading } from '../flags/value-flags.js';
import { READABLE_PASSWORD, readGivenPassword, warnOfReaders } from '../given-password.js';
import { IncidentNote } from '../notes/incident-note.js';
import type { TestNotes } from '../notes/test-notes.js';
import { UnsupportedNotes } from '../notes/unsupported-notes.js';
import { notOverridden } from '../wanted-cluster.js';

/** Checked before the cluster starts, as far as possible without one. */
const faultFlag = custom<readonly string[]>({
  parse: reading((text) => {
    const words = faultWordsOf(text);
    readFault(words);
    return words;
  }),
});

export const clusterFlags = {
  ...settingFlags('run'),
  project: boolean({
    description:
      'Take the settings, variables and data of conclave.config.json, except its ports, "bind" and "sync". The cluster of the checkout is not touched. As under "dev", a note says if the command uses another Redis.',
  }),
  fault: faultFlag({
    multiple: true,
    multipleNonGreedy: true,
    description: 'Fault that is in force from the start, as typed after "conclave fault". Can be repeated.',
    helpValue: 'FAULT',
  }),
};

interface ClusterDefaults {
  /** Without it, the `nodes` setting applies. */
  readonly nodes?: number;
  /** Many of the faults of exploring close a connection. */
  readonly isExploring: boolean;
}

export abstract class TemporaryCommand extends BaseCommand {
  /** The cluster and the variables for the user's command. Throws usage errors. */
  protected async wanted(
    flags: ClusterSettings & { readonly project?: boolean },
    defaults: ClusterDefaults,
  ): Promise<Pick<TrialSetup, 'cluster' | 'env'>> {
    // Through them, the tests would reach a cluster that keeps its data.
    this.dropLeftVariables();
    const own = this.clusters.settings;
    const typed = settingsFor('run').flatMap(([name]) =>
      flags[name] === undefined ? [] : [[name, flags[name]]],
    );
    if (flags.project) this.warnOfMiscasedFile();
    const project = flags.project ? await this.describe(requireProject(own)) : null;
    // The addresses belong to the cluster of the checkout, which may be running, and "sync" is about its lasting data.
    const { 'base-port': _, bind: __, port: ___, sync: ____, ...shape } = project?.settings ?? {};
    const chosen: ClusterSettings = {
      ...notOverridden(shape, Object.fromEntries(typed), own),
      ...Object.fromEntries(typed),
    };
    const { 'keep-connections': keepsConnections, ...others } = chosen;
    if (defaults.isExploring && keepsConnections)
      this.warning('Exploring needs connections that close, so it ignores "keep-connections".');
    const given: ClusterSettings = defaults.isExploring ? others : chosen;
    const { engine = own.value('engine'), nodes = defaults.nodes ?? own.value('nodes') } = given;
    const { bind, 'password-file': passwordFile } = given;
    checkSettings({ ...given, engine, nodes });
    checkProtected(bind, flags['password-file'] !== undefined);
    if (isBeyondLoopback(bind) && !tlsAfter({}, given).tls) this.warning(READABLE_PASSWORD);
    const ofZones = plannedZoneWarning({ ...given, nodes });
    if (ofZones !== null) this.warning(ofZones);
    const password =
      passwordFile === undefined ? undefined : await readGivenPassword(passwordFile, this.context);
    const warning = warnOfReaders(flags['password-file']);
    if (warning !== '') this.context.writeMessage(warning);
    return { cluster: { ...given, engine, nodes, password, wait: true }, env: project?.env };
  }

  /** The runs of `work` get the notes on unsupported commands and incidents, and with `--project` the other checks of `dev` too. */
  protected async withNotes(
    flags: { readonly project?: boolean },
    command: readonly string[],
    work: (notes: TrialNotes | undefined) => Promise<void>,
  ): Promise<void> {
    if (readSwitch(this.clusters.settings, 'dev-notes') === 'off') return work(undefined);
    const unsupported = new UnsupportedNotes();
    const incident = new IncidentNote();
    const ofProject = flags.project ? await this.projectNotes(command) : null;
    try {
      await work({
        beginRun: async (backend, variables, write) => {
          unsupported.begin(backend.observer, write);
          await ofProject?.beginRun(backend, variables, write);
        },
        noteIncident: (backend, write) => incident.begin(backend.observer, write),
        endRun: async () => {
          incident.end();
          unsupported.end();
          await ofProject?.endRun(incident.mistakes.size > 0);
        },
      });
    } finally {
      incident.end();
      unsupported.end();
      await ofProject?.close();
    }
  }

  private async projectNotes(command: readonly string[]): Promise<TestNotes> {
    const { clusters } = this;
    const project = requireProject(clusters.settings);
    const { leftOut, settings } = await this.describe(project);
    const { TestNotes } = await import('../notes/test-notes.js');
    // The files of that cluster may be damaged, which must not keep the tests from running.
    const checkout = attempt(() => clusters.find(project.cluster)) ?? undefined;
    return new TestNotes({ use: 'tests', folder: project.folder, command, leftOut, checkout }, settings.port);
  }
}

function requireProject({ project, unusableProject }: Settings): Project {
  if (project !== null) return project;
  const reason =
    unusableProject === null ? `There is no ${PROJECT_FILE} here.` : describeUnusable(unusableProject);
  const command = unusableProject?.problem === 'foreign' ? 'trust' : 'init';
  throw usageError(
    'NO_PROJECT',
    `--project needs a config file. ${reason}`,
    `Leave out --project, or run: conclave ${command}`,
  );
}
