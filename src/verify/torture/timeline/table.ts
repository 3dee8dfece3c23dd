/** Tables of the page. */
import { formatNumber } from '../../../base/text/count.js';
import { type Html, html } from '../../../base/text/html.js';

export interface Row {
  readonly cells: readonly string[];
  /** The CSS class. */
  readonly style?: string;
}

/** A table that is wider than a phone scrolls by itself. `name` is for screen readers. */
export function tableOf(name: string, titles: readonly string[], rows: readonly Row[]): Html {
  return html`<div class="scroll" tabindex="0" role="region" aria-label="${name}"><table>
<thead><tr>${titles.map((title) => html`<th scope="col">${title}</th>`)}</tr></thead>
<tbody>${rows.map(
    ({ cells, style = '' }) => html`
<tr class="${style}">${cells.map((cell) => html`<td>${cell}</td>`)}</tr>`,
  )}
</tbody></table></div>`;
}

/** Says how many of `count` rows are missing. */
export function remarkOnMore(count: number, shown: number): Html {
  return count <= shown ? html`` : html`<p>And ${formatNumber(count - shown)} more.</p>`;
}
