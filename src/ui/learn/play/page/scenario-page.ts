/** A scenario as a web page with one slide for each frame. The slides are drawn here, and the browser only switches between them. */
import { existsSync, statSync } from 'node:fs';
import { basename } from 'node:path';
import { usageError } from '../../../../base/errors/user-error.js';
import { checkWritable } from '../../../../base/input/user-file.js';
import { htmlPage } from '../../../../base/system/html-page.js';
import { type Html, html } from '../../../../base/text/html.js';
import { toPrintable } from '../../../../base/text/printable.js';
import { type Frame, isProblem } from '../../../../verify/sim/scenario/frame.js';
import { pictureOf } from '../../../dashboard/model/picture.js';
import { STILL_MOMENT, stateOf } from '../frame-state.js';
import { ANSWER_KEYS, answerText } from '../question-lines.js';
import { type NamedScenario, scenarioPath } from '../scenario-files.js';
import { noteText } from '../transcript.js';
import { clusterPicture } from './cluster-picture.js';
import { stateTables } from './state-tables.js';

const MEGABYTES_MAX = 20;
/** A longer list would need type too small to read. */
const LISTED_MAX = 8;

/** Throws if the page of the scenario `name` cannot go to `file`. */
export function checkPageFile(file: string, name: string | undefined): void {
  const example = 'Example: conclave play figure-8 --html figure-8.html';
  if (name === undefined) throw usageError('USAGE', '--html needs a scenario to show.', example);
  checkWritable(file);
  const [page, scenario] = [file, scenarioPath(name)].map((path) =>
    existsSync(path) ? statSync(path) : null,
  );
  if (page?.isDirectory()) throw usageError('BAD_PATH', `${file} is a folder, not a file.`, example);
  // Comparing the paths would miss links.
  if (page && page.dev === scenario?.dev && page.ino === scenario.ino)
    throw usageError('BAD_PATH', `The page would overwrite the scenario ${name}.`, 'Choose another file.');
}

export function scenarioPage(
  { name, scenario }: NamedScenario,
  bug: string | null,
  frames: readonly Frame[],
): string {
  const title = scenario.title ?? basename(name);
  const longestLog = frames
    .flatMap(({ nodes }) => nodes)
    .reduce((most, { raft }) => Math.max(most, raft?.log.length ?? 0), 0);
  let bytes = 0;
  const slides = frames.map((frame, at) => {
    const picture = clusterPicture(pictureOf(stateOf(frame, scenario.engine, 0), STILL_MOMENT));
    const slide = slideOf(frame, picture, stateTables(frame, frames[at - 1] ?? frame, longestLog));
    bytes += Buffer.byteLength(slide.markup);
    if (bytes <= MEGABYTES_MAX * 1e6) return slide;
    throw usageError(
      'BAD_SCENARIO',
      `The steps up to line ${frame.line} take more than ${MEGABYTES_MAX} MB as a page.`,
      'Split the scenario into several files.',
    );
  });
  const body = html`<header><h1>${title}</h1>
${bug === null ? '' : html`<strong class="problem">with the bug ${bug}</strong>`}</header>
<main aria-live="polite"><noscript>Turn on JavaScript to see the steps.</noscript></main>
<footer><cite>${scenario.source ?? ''}</cite>
<button id="back" aria-label="Previous step">←</button>
<input type="range" aria-label="Step" min="0" max="${frames.length - 1}" value="0">
<button id="forward" aria-label="Next step">→</button>
<output></output><button id="theme">Light / dark</button></footer>
${slides}`;
  return htmlPage('slides', title, body);
}

function slideOf(frame: Frame, picture: Html, state: Html): Html {
  const messages = frame.messages.map(
    ({ from, isHeld, label, to }) =>
      html`<li><b>${from} → ${to}</b> ${label}${isHeld ? ' (held by the partition)' : ''}</li>`,
  );
  const requests = frame.requests.map(
    ({ node, reply, text }) => html`<li>${text} at ${node}: <b>${toPrintable(reply)}</b></li>`,
  );
  const events = frame.notes
    .filter((note) => !isProblem(note))
    .map(({ kind, text }) => html`<li class="${kind}">${text}</li>`);
  const problems = frame.notes
    .filter(isProblem)
    .map((note) => html`<p class="problem">${noteText(note)}</p>`);
  return html`<template>${picture}
<section id="state">${state}</section>
<section>${list(html`<h3>In flight</h3>`, messages)}</section>
<section><h2>${frame.step ?? 'Start'}</h2>${list('', events)}</section>
<section>${list(html`<h3>Clients, newest first</h3>`, requests.reverse())}</section>
<section id="explanation">${problems}<p>${frame.explanation}</p></section>${prediction(frame)}</template>
`;
}

/** The browser replaces the word "Answer" once it knows what the viewer chose. */
function prediction({ answered, question }: Frame): Html {
  if (answered === null && question === null) return html``;
  const answer =
    answered === null
      ? ''
      : html`<p><b data-answer="${answered.answer}">Answer:</b> ${answerText(answered)}</p>`;
  const choices = (question?.choices ?? []).map(
    (choice, at) =>
      html`<button data-choice="${at}" aria-keyshortcuts="${ANSWER_KEYS[at] ?? ''}"><kbd>${ANSWER_KEYS[at] ?? ''}</kbd> ${choice}</button>`,
  );
  const asked = question === null ? '' : html`<p><b>Predict:</b> ${question.prompt}</p><div>${choices}</div>`;
  return html`<section id="prediction">${answer}${asked}</section>`;
}

function list(heading: Html | '', items: readonly Html[]): Html {
  if (items.length === 0) return html``;
  const more = items.length - LISTED_MAX;
  return html`${heading}<ul>${items.slice(0, LISTED_MAX)}${more > 0 ? html`<li>and ${more} more</li>` : ''}</ul>`;
}
