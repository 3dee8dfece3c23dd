/** Recognizes what people write into an example in the place of a value. */

/** These are about the whole value. The short words must stand alone, since `todo-redis` is a good name for a host. */
const FORMS: readonly RegExp[] = [
  /^(<.*>|\{+[\w -]+\}+|%\w+%|__\w+__|\[[\w -]+\])$/,
  /^(x{3,}([-_.:]x+)*|x(\.x+){3}|\.{2,}|[*?_-]+)$/i,
  /^(todo|tbd|tba|fixme)($|[: ])/i,
  /^(n\/a|example|sample|dummy|secret|required|unset|host|hostname)$/i,
  /^your([-_ ]|redis|upstash|host|server|url|port|pass)[\w :-]*$/i,
  /^(please[-_ ]?)?(change|replace|fill|set)[-_ ]?(me|this|it|in)([-_ ][\w -]*|in|please)?$/i,
  /^(insert|enter|paste|put|add|replace)[-_ ](your|with|the)[-_ ][\w -]*$/i,
  // No host is called after what it should be replaced with.
  /^([\w -]*[-_ ]|(my)?redis)?(url|uri|dsn|connection[-_ ]?string|port|password|value|here|placeholder)$/i,
];

export function isPlaceholder(value: string): boolean {
  const words = value.replace(/(?<=\w)[.!]+$/, '');
  return FORMS.some((form) => form.test(words));
}

/** Such as `redis://<host>:<port>`. A placeholder for the password alone leaves the address as it is. */
export function hasOpenAddress(url: string): boolean {
  const [, host, port = ''] = /^rediss?:\/\/(?:.*@)?([^:/]+)(?::([^/]*))?/is.exec(url) ?? [];
  return host !== undefined && (isPlaceholder(host) || isPlaceholder(port));
}
