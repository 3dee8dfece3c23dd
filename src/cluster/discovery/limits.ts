/** How much of a project `init` and `dev` read. Their help states these limits, without loading the parsers. */

export interface Reach {
  /** 0 is the folder of the project alone. */
  readonly depthMax: number;
  readonly foldersMax: number;
}

export const INIT_REACH: Reach = { depthMax: 3, foldersMax: 5000 };
/** `dev` searches at each start. This depth covers workspaces such as `apps/web`. */
export const DEV_REACH: Reach = { depthMax: 2, foldersMax: 300 };

export const FILES_MAX = 200;
export const FILE_BYTES_MAX = 256 * 1024;
/** After its variables are replaced. No address is longer. */
export const VALUE_LENGTH_MAX = 2048;
/** In one Compose file, where an alias counts as all that it stands for. */
export const COMPOSE_VALUES_MAX = 50_000;
/** So many entries always fit into the project's file. */
export const ENTRIES_MAX = 100;
export const NAME_LENGTH_MAX = 128;
