/** Collects what configures the Redis services of Compose files: their command lines, their variables and files such as `redis.conf`. */
import { attempt } from '../../base/errors/user-error.js';
import type { ComposeService } from './compose-projects.js';
import { FILES_MAX } from './limits.js';
import type { ProjectSettings } from './project-settings.js';
import { readSettingsFile } from './settings-files.js';

export interface ServerSettings {
  readonly server: ComposeService;
  /** Without comments. */
  readonly texts: readonly { readonly file: string; readonly text: string }[];
}

/** Services of an inactive profile count only if there are no others. */
export function serverSettings(
  { projects, root }: ProjectSettings,
  isServer = ({ role }: ComposeService): boolean => role === 'server',
): readonly ServerSettings[] {
  const all = projects.flatMap(({ services }) => services.filter(isServer));
  const active = all.filter(({ inactiveProfile }) => inactiveProfile === undefined);
  const servers = active.length > 0 ? active : all;
  const paths = [...new Set(servers.flatMap(({ configFiles }) => configFiles))].slice(0, FILES_MAX);
  const contents = new Map(
    paths.map((path) => [path, withoutComments(attempt(() => readSettingsFile(root, path)) ?? '')]),
  );
  return servers.map((server) => {
    const { command, configFiles, files, variables } = server;
    const texts = [
      { file: files.command ?? files.entrypoint ?? '', text: withoutComments(command.join(' ')) },
      ...variables.map(({ file, name, value }) => ({ file, text: withoutComments(`${name}=${value}`) })),
      ...configFiles.map((file) => ({ file, text: contents.get(file) ?? '' })),
    ];
    return { server, texts };
  });
}

function withoutComments(text: string): string {
  return text.replaceAll(/^[ \t]*#.*/gm, '');
}
