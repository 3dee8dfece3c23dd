/** A config file that a release's `init` wrote still gives a command the same variables, without a step by the user. */
import { readdirSync, readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { Checkout } from '../../ui/cli/project/checkout.js';
import { comparable, type Recording } from './projects.js';

const RECORDED = new URL('recorded/', import.meta.url);

const recordings = readdirSync(RECORDED).flatMap((file) => {
  const ofRelease: Recording[] = JSON.parse(readFileSync(new URL(file, RECORDED), 'utf8'));
  return ofRelease.map((recording) => ({ ...recording, file }));
});

test.each(recordings)('the project $project in $file gets its variables', async ({ config, variables }) => {
  const { stdout } = await new Checkout(config).run('env', '--json');
  expect(comparable(JSON.parse(stdout), config)).toMatchObject(variables);
});
