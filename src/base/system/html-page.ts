/** Puts a page, its style and its script into one HTML file that needs no network. */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { Html, html } from '../text/html.js';
import { builtFile } from './built-file.js';

/** `folder`: where in dist the build has left the style and the script. */
export function htmlPage(folder: string, title: string, body: Html): string {
  const part = (name: string): Html => new Html(readFileSync(builtFile(folder, name), 'utf8'));
  const [style, script] = [part('style.css'), part('page.js')];
  return html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policyFor(style, script)}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<style>${style}</style>
</head>
<body>
${body}
<script>${script}</script>
</body>
</html>
`.markup;
}

/** Allows only this style and this script, and no connection. So not even a flaw in escaping could do harm. */
function policyFor(style: Html, script: Html): string {
  const hashOf = ({ markup }: Html): string =>
    `'sha256-${createHash('sha256').update(markup).digest('base64')}'`;
  return `default-src 'none'; style-src ${hashOf(style)}; script-src ${hashOf(script)}; base-uri 'none'; form-action 'none'`;
}
