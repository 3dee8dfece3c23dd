/** Says where a setting of a cluster is changed, to someone who has tried `config set`. */
import { type Setter, settingsFor } from '../../../contracts/settings/cluster-settings.js';

/** Null if clusters have no such setting. The value is not repeated, since it may be a password. */
export function clusterSettingHint(typed = '', value = ''): string | null {
  const plain = (word: string): string => word.toLowerCase().replaceAll(/[-_]/g, '');
  const findFor = (setter: Setter) => settingsFor(setter).find(([name]) => plain(name) === plain(typed));
  const found = findFor('up');
  if (found === undefined) return null;
  const [name, { value: kind }] = found;
  const isOff = /^(?:false|off|no|0)$/i.test(value);
  let flag = ` --${name}`;
  if (kind.type !== 'switch') flag += ' VALUE';
  else if (isOff) flag = kind.isNegatable ? ` --no-${name}` : '';
  const inFile = findFor('file') === undefined ? '' : '\nIn a project, set it in conclave.config.json.';
  return `A cluster gets "${name}" when it starts: conclave up${flag}${inFile}`;
}
