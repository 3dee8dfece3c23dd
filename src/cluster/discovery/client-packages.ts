/** Finds the clients of Redis among the dependencies of a project's packages. */
import { fieldOf, readJson } from './command-steps.js';

/** These speak Upstash's HTTP API, or accept only a client that does. */
const HTTP_CLIENT =
  /^(@upstash\/(redis|ratelimit|lock|core-analytics)|@vercel\/kv|@(next-)?auth\/upstash-redis-adapter)$/;
const TCP_CLIENT =
  /^(ioredis|iovalkey|redis|@redis\/client|@valkey\/.+|@keyv\/(redis|valkey)|bull|bullmq|bee-queue)$/;
const SECTIONS = ['dependencies', 'devDependencies', 'optionalDependencies', 'peerDependencies'];

export interface ClientPackage {
  readonly name: string;
  readonly file: string;
  readonly speaksHttp: boolean;
}

/** `manifests` are relative to `root`. One that cannot be read has no clients. */
export function findClientPackages(root: string, manifests: readonly string[]): readonly ClientPackage[] {
  return manifests.flatMap((file) => {
    const manifest = readJson(root, file);
    const names = SECTIONS.flatMap((section) => Object.entries(Object(fieldOf(manifest, section)))).map(
      // An alias names the real package in the place of the version.
      ([name, version]) => /^npm:(@?[^@]+)/.exec(String(version))?.[1] ?? name,
    );
    return [...new Set(names)]
      .filter((name) => HTTP_CLIENT.test(name) || TCP_CLIENT.test(name))
      .map((name) => ({ name, file, speaksHttp: HTTP_CLIENT.test(name) }));
  });
}
