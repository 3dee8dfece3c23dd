/** The settings of a home folder, and the project of a working directory. */
import type {
  Project,
  SettingName,
  SettingState,
  Settings,
  SettingValue,
  SettingValues,
} from '../../api/settings.js';
import type { Home } from '../registry/home.js';
import { findMiscasedFile, findProject, findProjectOf } from './find-project.js';
import { readSettings, SETTINGS } from './settings.js';
import { findSetting, listSettings } from './settings-sources.js';
import { addTrust, isTrusted, revokeTrust } from './trust.js';

export class LocalSettings implements Settings {
  readonly project: Project | null;
  readonly unusableProject: Settings['unusableProject'];

  constructor(
    private readonly home: Home,
    private readonly workingDirectory: string,
  ) {
    const found = findProject(workingDirectory, home);
    this.project = found.project;
    this.unusableProject = found.unusableProject;
  }

  projectOf(cluster: string): ReturnType<Settings['projectOf']> {
    return cluster === this.project?.cluster ? this.project : findProjectOf(cluster, this.home);
  }

  findMiscasedFile(): string | null {
    return findMiscasedFile(this.workingDirectory, (this.project ?? this.unusableProject)?.folder);
  }

  isTrusted({ folder }: Project, claim: string): boolean {
    return isTrusted(this.home, folder, claim);
  }

  trust({ folder }: Project, claims: readonly string[]): void {
    addTrust(this.home, folder, claims);
  }

  revokeTrust({ folder }: Project): boolean {
    return revokeTrust(this.home, folder);
  }

  value<Name extends SettingName>(name: Name): SettingValues[Name] {
    const stored: Partial<SettingValues> = {
      ...readSettings(this.home),
      ...(this.project && { cluster: this.project.cluster }),
    };
    return stored[name] ?? SETTINGS[name].builtIn;
  }

  list(): readonly SettingState[] {
    return listSettings(this.home, process.env);
  }

  async load(): Promise<readonly SettingState[]> {
    const { loadSettings } = await import('./settings-file.js');
    return listSettings(this.home, process.env, await loadSettings(this.home));
  }

  find(name: string): SettingState {
    return findSetting(this.home, process.env, name);
  }

  async set(name: string, text: string): Promise<SettingValue> {
    const { writeSetting } = await import('./settings-file.js');
    return writeSetting(this.home, name, text);
  }

  async reset(name: string | null): Promise<void> {
    const { resetAllSettings, resetSetting } = await import('./settings-file.js');
    if (name === null) resetAllSettings(this.home);
    else await resetSetting(this.home, name);
  }
}
