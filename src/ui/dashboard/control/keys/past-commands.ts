/** The lines that keys of the view of keys enter into the command line, to list and undo changes. */
import { quote } from '../../../../base/text/printable.js';
import { exactPattern } from '../../../../contracts/faults/command-rule.js';
import { isRemoval } from '../../../../contracts/past/past.js';
import type { Console } from '../console.js';
import type { KeyBrowser } from './key-browser.js';

/** So many fit into the panel of commands, with the advice below them. */
const LISTED_CHANGES = 3;

/** Lists the revisions of the selected key, or else the latest changes of all keys that the filter would find. */
export function listChanges(keys: KeyBrowser, commands: Console | null): void {
  if (keys.showRevisions()) return;
  const pattern = `${keys.filter.replace(/\*$/, '')}*`;
  if (commands === null) refuse(keys, 'Select a single key, or type its whole name after /.');
  else
    void commands.enter(
      `revisions --limit ${LISTED_CHANGES}${pattern === '*' ? '' : ` --match=${quote(pattern)}`}`,
    );
}

/** Goes back to the selected revision, or to just before it if it has removed the key. */
export function rewindToSelected(keys: KeyBrowser, commands: Console, isForAllKeys: boolean): void {
  const { opened, revisions } = keys;
  const moment = revisions?.selected;
  if (moment === undefined || opened === undefined)
    refuse(keys, 'Press v first, and select the revision to go back to.');
  else if (!revisions?.pager.page?.moments?.some((one) => 'event' in one))
    refuse(keys, 'Nothing has happened to this key, so there is nothing to undo.');
  else {
    const choice = isForAllKeys ? '' : ` --match=${quote(exactPattern(opened.key))} --db ${keys.database}`;
    void commands
      .enter(`rewind ${moment.revision - Number(isRemoval(moment))}${choice}`)
      .then(() => keys.refresh());
  }
}

function refuse({ actions }: KeyBrowser, text: string): void {
  actions.show({ text, colour: 'yellow' });
}
