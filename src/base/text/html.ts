/** Builds HTML from templates. Every value is escaped, unless it was built the same way. */
import { escapeMarkup } from './markup.js';

export class Html {
  constructor(readonly markup: string) {}
}

type Content = string | number | Html | readonly Html[];

/** Attributes must be in double quotes. */
export function html(parts: TemplateStringsArray, ...values: readonly Content[]): Html {
  return new Html(String.raw({ raw: parts }, ...values.map(markupOf)));
}

function markupOf(value: Content): string {
  if (value instanceof Html) return value.markup;
  return typeof value === 'object' ? value.map(markupOf).join('') : escapeMarkup(String(value));
}
