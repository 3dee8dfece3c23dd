/** Finds clusters whose checkout is gone. It may only have moved, or be on a disk that is not mounted, so there is no repair. */
import { visible } from '../../../base/text/printable.js';
import { readableRecords, removalCommand } from '../../local/registry/cluster-record.js';
import type { Home } from '../../local/registry/home.js';
import { isThere } from '../../local/registry/presence.js';
import type { Problem } from './findings.js';

export function findLostProjects(home: Home): readonly Problem[] {
  return readableRecords(home).flatMap((record): Problem[] => {
    const { name, project } = record;
    if (project === undefined || isThere(project.folder)) return [];
    const message = [
      `"${name}" belongs to ${visible(project.folder)}, which no longer exists.`,
      `To keep its data: conclave up -c ${name} && conclave backup ${name}.backup -c ${name}`,
      `To load that in another checkout: conclave import ${name}.backup`,
      `To delete the cluster and its data: ${removalCommand(record)}`,
    ].join('\n       ');
    return [{ finding: { kind: 'missing project', cluster: name, message, remedy: null }, repair: null }];
  });
}
