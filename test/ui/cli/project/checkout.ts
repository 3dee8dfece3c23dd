/** A temporary checkout of a project, in which commands run within this process. */
import { mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LocalClusters } from '../../../../src/cluster/local/local-clusters.js';
import { realHome } from '../../../../src/cluster/local/real-machine/real-machine.js';
import type { Home } from '../../../../src/cluster/local/registry/home.js';
import { clusterNameOf } from '../../../../src/cluster/local/settings/find-project.js';
import type { Outcome } from '../../../commands/conclave.js';
import { temporaryFolder } from '../../../temporary-folder.js';
import { collectingContext, commandsInProcess } from '../commands-in-process.js';

export class Checkout {
  readonly folder = join(realpathSync(temporaryFolder()), 'shop');
  readonly file = join(this.folder, 'conclave.config.json');
  readonly cluster = clusterNameOf(this.folder);
  readonly home: Home;

  constructor(content: object | string, home: Home = realHome(temporaryFolder())) {
    this.home = home;
    mkdirSync(this.folder);
    this.edit(content);
  }

  get clusters(): LocalClusters {
    return new LocalClusters(this.home, this.folder);
  }

  edit(content: object | string): void {
    writeFileSync(this.file, typeof content === 'string' ? content : JSON.stringify(content));
  }

  async run(command: string, ...argv: string[]): Promise<Outcome> {
    const { context, outcome } = collectingContext(this.clusters);
    await (await commandsInProcess()).run(command, argv, context);
    return { ...outcome(), stdout: outcome().stdout.toString() };
  }
}
