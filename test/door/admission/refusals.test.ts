import { expect, test, vi } from 'vitest';
import { processScheduler } from '../../../src/base/system/process-timeouts.js';
import { Refusals } from '../../../src/door/admission/refusals.js';

test('every refusal is counted, and the log gets each reason once a minute, up to a bound', () => {
  const [logged, counted, after] = [
    [] as string[],
    vi.fn(),
    vi.fn(processScheduler.after).mockReturnValue(() => {}),
  ];
  const refusals = new Refusals({ ...processScheduler, after }, (line) => logged.push(line), counted);
  for (let count = 0; count < 100; count += 1) refusals.note(`of reason ${count >> 1}`);
  expect([counted.mock.calls.length, logged.splice(0).length]).toEqual([100, 16]);
  after.mock.calls[0]![1]();
  refusals.note('of reason 0');
  expect(logged).toEqual([
    'further connections refused in the last minute: 84',
    'refused a connection, because of reason 0',
  ]);
});
