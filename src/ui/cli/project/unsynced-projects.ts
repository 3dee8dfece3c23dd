/** Finds the projects that have syncs off, so that `doctor` can point at the line. Many have it from `init`, and not by choice. */
import { join } from 'node:path';
import { UserError } from '../../../base/errors/user-error.js';
import { visible } from '../../../base/text/printable.js';
import type { Advice, Clusters } from '../../../cluster/api/clusters.js';
import { PROJECT_FILE, type Project } from '../../../cluster/api/settings.js';
import { lineOfKey, readProject } from './read-project.js';

/** Looks at the project of the working directory, and at those that have a cluster. */
export async function findUnsyncedProjects(clusters: Clusters): Promise<readonly Advice[]> {
  const projects = new Map<string, Project>();
  for (const { folder, name } of await clusters.list().catch(nothingFound))
    if (folder !== undefined)
      projects.set(folder, { cluster: name, file: join(folder, PROJECT_FILE), folder });
  const here = clusters.settings.project;
  if (here !== null) projects.set(here.folder, here);
  return (
    await Promise.all([...projects.values()].map((one) => adviceOn(one, clusters).catch(nothingFound)))
  ).flat();
}

async function adviceOn(project: Project, clusters: Clusters): Promise<readonly Advice[]> {
  const { cluster, file } = project;
  const { settings, text } = await readProject(project);
  const isInFile = settings.sync === false;
  if (!isInFile && clusters.find(cluster)?.syncsInBackground !== true) return [];
  const risk = 'a power failure can lose about the last second of writes. Unless you want that';
  const restart = `conclave down -c ${cluster} && conclave up --sync -c ${cluster}`;
  const message = isInFile
    ? `${visible(file)}, line ${lineOfKey(text, file, 'sync')}: with "sync": false, ${risk}, delete the line, and run: ${restart}`
    : `"${cluster}" still has sync off, so ${risk}, run: ${restart}`;
  return [{ kind: 'background syncs', cluster, message }];
}

/** What cannot be read has a finding or an error of its own. */
function nothingFound(error: unknown): readonly never[] {
  if (error instanceof UserError) return [];
  throw error;
}
