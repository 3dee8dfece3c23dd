/** What follows the port in a Redis URL and decides where data goes: a database, and names such as that of a stream of Symfony Messenger. */

const NUMBER_IN_PATH = /(?<=^(?:[^/]*\/\/)?[^/?]+\/)\d+(?=$|[/?,])/;
const NUMBER_IN_OPTION = /(?<=[?&,](?:db|dbindex|database|defaultDatabase)=)\d+(?=$|[&,])/i;

/** False for a socket, or for a pattern such as `/<stream>`. */
export function isPathOfNames(path: string): boolean {
  return /^[\p{L}\w/.:%{}~+&=-]*$/u.test(path) && !path.endsWith('.sock');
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
