/**
 * Decides which variables of `env` a clone may set without trust.
 *
 * It judges the files that the clone has now, so it cannot see one that arrives after the variable was set, as by a pull after
 * `eval "$(conclave env)"`. It also cannot protect a program that runs the value of `REDIS_URL` or `REDIS` as a command.
 */

import { CA_PLACEHOLDER } from '../../../cluster/api/environment.js';
import { namesAuthority } from '../../../cluster/discovery/tls-use.js';
import { areHarmless } from '../../../cluster/discovery/url-options.js';
import { namesInClone } from './clone-files.js';
import type { ProjectContent } from './project-keys.js';

const SAYS_REDIS = /REDIS|VALKEY|CELERY|BROKER|_(URL|URI|DSN)$/i;

const HOST_WORDS = 'HOSTS?|HOSTNAME|ADDR|ADDRESS|ENDPOINT|IP';
/** `SERVER` is absent, because `REDIS_SERVER` often names the program. `Redis__Configuration` is a connection string of .NET. */
const URL_WORDS = 'URL|URI|DSN|CONN(ECTION)?(_?STRING)?|BROKER|BACKEND|REDIS|VALKEY|REDIS__CONFIGURATION';
/** These tell several servers apart, as in `REDIS_HOST_CACHE`. Another word could change the meaning, as in `REDIS_HOST_FILE`. */
const PURPOSES = 'CACHE|QUEUE|JOBS|SIDEKIQ|SESSIONS?|DEV|LOCAL|TEST';

/** Only a whole word counts, so `ASKPASS` is no password and `CURL` is no URL. */
function endingIn(words: string): RegExp {
  return new RegExp(`(^|_|REDIS)(${words})(_*\\d+|_+(${PURPOSES}))?$`, 'i');
}

/**
 * The values that only hand over the cluster's address, each with the names that ask for such a value.
 *
 * No value is harmless by itself, because `127.0.0.1` and `redis://127.0.0.1:7404/1` are also relative paths, and the clone can choose the
 * password. A program that uses one of these variables as its name says opens no file.
 *
 * A number in a variable for a host would be another host. A URL without the port leads to another Redis, and its options can name another
 * server or a class to load.
 */
const OWN_ADDRESS: readonly (readonly [value: RegExp, name: RegExp])[] = [
  [
    /^(\$\{REDIS_URL\}|((rediss?|valkeys?|tcp):\/\/)?\$\{REDIS_HOST\}:\$\{REDIS_PORT\})(\/\d*)?$/,
    endingIn(`${URL_WORDS}|${HOST_WORDS}`),
  ],
  [/^\$\{REDIS_HOST\}$/, endingIn(HOST_WORDS)],
  [/^\$\{REDIS_PORT\}$/, endingIn('PORT(_?(NUMBER|NUM))?')],
  [/^\$\{REDIS_PASSWORD\}$/, endingIn('PASSWORD|PASSWD|PASS|REQUIREPASS|PWD|AUTH|SECRET')],
  [/^\d{1,2}$/, endingIn('(DB|DATABASE)(_?(INDEX|NUMBER|NUM|ID))?')],
];

/** These names need trust whatever files there are, because their programs may search other folders or split the value at its colons. */
const NAMES_FILE =
  /(PATH|FILE|DIR|FOLDER|MODULE|COMMAND|CMD|SCRIPT)$|(?<!URL|URI|DSN)(^|_)(BIN|BINARY|EXE|EXEC|EXECUTABLE|PROGRAM|CLI|PATHS|DIRS|PRELOAD|LOADER|HOOK|HELPER|GDB|CELERY_APP)(_*\d+)?$/i;

/** It cannot be `..`, which would lead from a URL to any file. */
const SEGMENT = String.raw`\w[\w.-]*`;
const WHOLE_URL = new RegExp(
  String.raw`^(\$\{REDIS_URL\}|(rediss?|valkeys?|tcp)://\$\{REDIS_HOST\}:\$\{REDIS_PORT\})(/${SEGMENT})*/?$`,
);
const SCHEME_FOLDER = /^(rediss?|valkeys?|tcp):$/iu;
/** The lists with one node that `init` writes for a variable that holds JSON. */
const JSON_SEED =
  /^\[("\$\{REDIS_URL\}"|"\$\{REDIS_HOST\}:\$\{REDIS_PORT\}"|\{"host":"\$\{REDIS_HOST\}","port":\$\{REDIS_PORT\}\})\]$/;
/** A program may add a suffix to the host. Certificates and logs are often named after it, and nothing runs them. */
const HOST_FILE =
  /^(127(\.\d+){3}|\[?::1|localhost(:|$)|host\.(docker|containers)\.internal)(?!.*\.(pem|crt|key|log)$)/i;

/** A word counts anywhere in the name, unless a word for a host follows it. */
function containing(words: string): RegExp {
  return new RegExp(`(^|_|REDIS)(${words})\\d*($|_(?!.*(HOST|ADDR|SERVER|URL|URI|DSN)))`, 'i');
}

/**
 * Names such as `REDIS_LOCATION` and `REDIS_SERVER` usually ask for an address, but may ask for a file. They get a value as long as the
 * clone has nothing that the value could name.
 */
const UNLESS_FILE: readonly (readonly [value: RegExp, name: RegExp, file: RegExp])[] = [
  [WHOLE_URL, /./, SCHEME_FOLDER],
  [/^\$\{CONCLAVE_NODE_URLS\}$/, /./, SCHEME_FOLDER],
  [/^\$\{CONCLAVE_NODES\}$/, /./, HOST_FILE],
  [JSON_SEED, /./, /^\[[{"]/],
  [/^\$\{REDIS_HOST\}:\$\{REDIS_PORT\}(\/\d*)?$/, /./, HOST_FILE],
  [
    /^\$\{REDIS_HOST\}$/,
    containing(`${HOST_WORDS}|SERVERS?|SERVICE|LOCATION|MASTER|PRIMARY|REPLICA|REDIS$|BROKER$|UR[LI](?!$)`),
    HOST_FILE,
  ],
  [/^\$\{REDIS_PORT\}$/, containing('PORT'), /^\d+$/],
  [/^\d{1,2}$/, /(DB|DATABASE)(_?(INDEX|NUMBER|NUM|ID))?$/i, /^\d{1,2}$/],
];

/** Options are safe only where no program takes them for something else: a colon may separate paths, and a comma may begin another host. */
function withoutHarmlessOptions(name: string, template: string): string {
  const [, address = '', options = ''] = /^([^?,]*)(.*)$/s.exec(template) ?? [];
  const asksForAddress = endingIn(`${URL_WORDS}|${HOST_WORDS}|NODES|LOCATION`).test(name);
  const isSafe = options.startsWith('?')
    ? WHOLE_URL.test(address) && (asksForAddress || !options.includes(':'))
    : asksForAddress && address === `\${REDIS_HOST}:\${REDIS_PORT}` && !/[.:]/.test(options);
  return isSafe && areHarmless(options) ? address : template;
}

export interface UntrustedVariable {
  readonly name: string;
  readonly template: string;
  /** The path that the value could name, if that is the only reason. */
  readonly namedFile?: string;
}

/** The clone around `folder` is searched at most once, and only if a name leaves doubt. */
export function variablesNeedingTrust(
  folder: string,
  { env, settings }: ProjectContent,
): readonly UntrustedVariable[] {
  let files: readonly (readonly [name: string, path: string])[] | undefined;
  return Object.entries(env).flatMap(([name, template]): UntrustedVariable | [] => {
    if (template === null) return [];
    const words = name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, '_');
    const judged = withoutHarmlessOptions(words, template);
    const fits = ([value, names]: readonly [RegExp, RegExp, ...unknown[]]): boolean =>
      value.test(judged) && names.test(words);
    // This file is conclave's own, and a program that takes it for the authority of its Redis only reads it.
    if (template === CA_PLACEHOLDER && namesAuthority(words)) return [];
    if (!SAYS_REDIS.test(name) || NAMES_FILE.test(words)) return { name, template };
    if (OWN_ADDRESS.some(fits)) return [];
    // Without a password file, the clone does not choose this value.
    if (settings['password-file'] === undefined && fits([/^\$\{REDIS_PASSWORD\}$/, containing('PASSWORD')]))
      return [];
    const pattern = UNLESS_FILE.find(fits)?.[2];
    if (pattern === undefined) return { name, template };
    files ??= [...namesInClone(folder)];
    const namedFile = files.find(([file]) => pattern.test(file))?.[1];
    return namedFile === undefined ? [] : { name, template, namedFile };
  });
}
