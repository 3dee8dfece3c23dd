/** Starts the timeline: reads the picture from the page, and connects the controls. */
import { seconds } from '../../../../base/text/figures.js';
import type { Picture } from '../picture.js';
import { Chart } from './chart.js';
import { connectControls } from './controls.js';
import { followGestures } from './gestures.js';
import { Journey } from './journey.js';
import { Selection } from './selection.js';
import { Tooltip } from './tooltip.js';
import { Axis } from './tracks/axis.js';
import { Clients } from './tracks/clients.js';
import { Latency } from './tracks/latency.js';
import { Periods } from './tracks/periods.js';
import { Throughput } from './tracks/throughput.js';

/** The page is built together with this script, so a missing element is a bug. */
function elementOf(id: string): HTMLElement {
  const element = document.getElementById(id);
  if (element === null) throw new Error(`The page has no element ${id}.`);
  return element;
}

const picture: Picture = JSON.parse(elementOf('picture').textContent);
const clients = new Clients(picture);
const chart = new Chart(elementOf('chart'), picture, [
  new Axis(picture),
  ...(picture.faults.length === 0 ? [] : [new Periods('faults', picture.faults, 'fault', 3)]),
  ...(picture.leaders.length === 0 ? [] : [new Periods('leaders', picture.leaders, 'leader', 1)]),
  new Throughput(picture),
  new Latency(picture),
  clients,
]);
const journey = new Journey(chart, picture, ({ fromMs, untilMs }) => {
  elementOf('range').textContent = `${seconds(fromMs, 3)} to ${seconds(untilMs, 3)}`;
});
const tooltip = new Tooltip(elementOf('tooltip'));
const selection = new Selection(picture, chart, journey, clients, tooltip, elementOf('cursor'));

followGestures(elementOf('chart'), chart, journey);
selection.followPointer(elementOf('chart'));
connectControls(elementOf('timeline'), journey, selection);
journey.showAll();
