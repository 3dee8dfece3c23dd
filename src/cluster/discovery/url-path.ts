/** What follows the port in a Redis URL and decides where data goes: a database, and names such as that of a stream of Symfony Messenger. */

/** These options choose a place within the server. Others may hold a password, or name another server or a class to load. */
export const PLACE_OPTIONS = 'stream|group|consumer|dbindex|db|database';

const NUMBER_IN_PATH = /(?<=^(?:[^/]*\/\/)?[^/?]+\/)\d+(?=$|[/?,])/;
const NUMBER_IN_OPTION = /(?<=[?&,](?:db|dbindex|database|defaultDatabase)=)\d+(?=$|[&,])/i;

/**
 * `rest` follows the port, or the number of the database if the path begins with one. `kept` is empty if a number says all. Returns null
 * for a socket, or for a pattern such as `/<stream>`.
 */
export function namesIn(rest: string): { readonly kept: string; readonly isWhole: boolean } | null {
  const [, path = '', query = ''] = /^([^?,]*?)\/?(?:[?,](.*))?$/s.exec(rest) ?? [];
  const all = query.split('&').filter((option) => option !== '');
  const options = all.filter((option) => new RegExp(`^(${PLACE_OPTIONS})=[^,]*$`).test(option));
  const isWhole = options.length === all.length;
  if (path === '' && options.every((option) => /^(db|database)=/.test(option))) return { kept: '', isWhole };
  const kept = options.length === 0 ? path : `${path}?${options.join('&')}`;
  return /^[\p{L}\w/.:%{}~+?&=-]*$/u.test(kept) && !path.endsWith('.sock') ? { kept, isWhole } : null;
}

/** `address` is a value or a template. */
function databaseIn(address: string): number | undefined {
  const number = NUMBER_IN_PATH.exec(address) ?? NUMBER_IN_OPTION.exec(address);
  return number === null ? undefined : Number(number[0]);
}

function withDatabase(template: string, database: number): string {
  const number = [NUMBER_IN_PATH, NUMBER_IN_OPTION].find((one) => one.test(template));
  return number === undefined ? `${template}/${database}` : template.replace(number, String(database));
}

/** Beside names, the number becomes 0, so that they keep their positions. */
export function withoutDatabase(template: string): string {
  if (databaseIn(template) === undefined) return template;
  return withDatabase(template, 0).replace(/(?<=\$\{\w+\})\/0$/, '');
}
