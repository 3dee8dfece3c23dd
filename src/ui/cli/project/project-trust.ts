/** Separates what a project's file may decide alone from what needs `conclave trust`. */
import { relative } from 'node:path';
import { readPasswordFile } from '../../../base/input/password-file.js';
import { isBeyondLoopback } from '../../../base/system/bind-address.js';
import { listed } from '../../../base/text/count.js';
import {
  fileClaim,
  PROJECT_FILE,
  type Project,
  type Settings,
  unnamedClusterError,
} from '../../../cluster/api/settings.js';
import { variablesNeedingTrust } from './env-trust.js';
import type { DescribedProject, ProjectContent } from './project-keys.js';
import { readProject } from './read-project.js';

const BIND = '"bind"';

/** One thing that needs trust. */
export interface Claim {
  /** The name of a variable, or `"bind"` with its quotes. */
  readonly name: string;
  readonly value: string;
  /** The path of the project's password file, if its content is a part of what is trusted. */
  readonly passwordFile?: string;
  /** The file of the clone that the value could name. */
  readonly namedFile?: string;
  /** What is remembered. It changes with the name, with the value, and with the password. */
  readonly text: string;
}

export function claimsOf({ folder }: Project, { env, settings }: ProjectContent): readonly Claim[] {
  const { bind = '', 'password-file': file } = settings;
  const claim = (name: string, value: string, usesPassword: boolean): Claim =>
    file !== undefined && usesPassword
      ? {
          name,
          value,
          passwordFile: relative(folder, file),
          text: JSON.stringify([name, value, readPasswordFile(file)]),
        }
      : { name, value, text: JSON.stringify([name, value]) };
  return [
    ...(isBeyondLoopback(settings.bind) ? [claim(BIND, bind, true)] : []),
    ...variablesNeedingTrust(folder, { env, settings }).map(({ name, namedFile, template }) => ({
      ...claim(name, template, /REDIS_(PASSWORD|URL)/.test(template)),
      ...(namedFile !== undefined && { namedFile: relative(folder, namedFile) }),
    })),
  ];
}

/** Reads the file, and leaves out what needs trust and has none. */
export async function describeProject(project: Project, own: Settings): Promise<DescribedProject> {
  const content = await readProject(project);
  // Its owner may have changed the file since it was found.
  if (project.isForeign && !own.isTrusted(project, fileClaim(content.text)))
    throw unnamedClusterError({ ...project, problem: 'foreign' }, 'default');
  const leftOut = claimsOf(project, content).flatMap(({ name, text }) =>
    own.isTrusted(project, text) ? [] : name,
  );
  const { bind: _, ...unbound } = content.settings;
  const env = Object.fromEntries(Object.entries(content.env).filter(([name]) => !leftOut.includes(name)));
  return { ...project, settings: leftOut.includes(BIND) ? unbound : content.settings, env, leftOut };
}

/** One line; null if nothing was left out. */
export function describeLeftOut({ leftOut }: DescribedProject): string | null {
  if (leftOut.length === 0) return null;
  const [verb, pronoun] = leftOut.length === 1 ? ['is', 'it'] : ['are', 'them'];
  return `${listed(leftOut)} in ${PROJECT_FILE} ${verb} left out, because a file that comes with a clone may not decide ${pronoun} alone. To review and allow ${pronoun}: conclave trust`;
}
