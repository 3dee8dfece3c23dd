/** The commands of `conclave env`, read by real shells. */
import { execFileSync, spawnSync } from 'node:child_process';
import { parseEnv } from 'node:util';
import { describe, expect, test } from 'vitest';
import { dotenvWarning, exportText, type Shell } from '../../../src/ui/cli/env/shell-text.js';
import { hasProgram } from '../../process/cluster.js';

const VARIABLES = {
  PLAIN: 'redis://127.0.0.1:7401',
  HOSTILE: "it's \"$HOME\" `id` $(id) \\ \\' \\\\ !1 ; & | * ~ %41\n  \u2018\u2019\u201A\u201B'",
  EMPTY: '',
};

const PRINT = `"${process.execPath}" -e "process.stdout.write(JSON.stringify(process.env))"`;

/** How each program reads the commands from its standard input, as in the examples of `conclave env --help`. */
const PROGRAMS: readonly (readonly [program: string, shell: Shell, args: readonly string[]])[] = [
  ['sh', 'sh', ['-c', `eval "$(cat)"; ${PRINT}`]],
  ['bash', 'sh', ['-c', `eval "$(cat)"; ${PRINT}`]],
  ['zsh', 'sh', ['-c', `eval "$(cat)"; ${PRINT}`]],
  // fish reads a pipe, but no socket, which is what a child of Node.js gets.
  ['fish', 'fish', ['-c', `cat | source; ${PRINT}`]],
  ['pwsh', 'powershell', ['-NoProfile', '-Command', `$input | Out-String | Invoke-Expression; & ${PRINT}`]],
];

describe.each(PROGRAMS)('%s', (program, shell, args) => {
  test.skipIf(!hasProgram(program))('gets every value unchanged', () => {
    const env = { ...process.env, POWERSHELL_TELEMETRY_OPTOUT: '1', POWERSHELL_UPDATECHECK: 'Off' };
    const output = execFileSync(program, args, {
      input: exportText(VARIABLES, shell),
      encoding: 'utf8',
      env,
    });
    const { EMPTY = '', HOSTILE, PLAIN } = JSON.parse(output);
    expect({ PLAIN, HOSTILE, EMPTY }).toEqual(VARIABLES);
  });
});

test.each(['', 'redis://[::1]:7401', ' a #b ', '$HOME "x" \\n', "it's #1"])(
  'Node.js reads %j from a dotenv file unchanged',
  (A) => {
    expect({ ...parseEnv(exportText({ A, B: 'next' }, 'dotenv')) }).toEqual({ A, B: 'next' });
  },
);

test.each(["it's $HOME", `'"`, 'end\\'])(
  '%j is refused for dotenv files, whose readers disagree about it',
  (A) => {
    expect(() => exportText({ A }, 'dotenv')).toThrow('A has quotes or backslashes');
  },
);

const PYTHON = '/usr/bin/python3';
const READ_DOTENV = 'import dotenv, json, sys; print(json.dumps(dotenv.dotenv_values(stream=sys.stdin)))';

test.skipIf(spawnSync(PYTHON, ['-c', 'import dotenv']).status !== 0)(
  'the warning names python-dotenv for just the values that it changes (needs python-dotenv)',
  () => {
    const pieces = ['a', '$', '{', '}', '\\', '"', ' #'];
    const pairs = pieces.flatMap((one) => pieces.map((other) => one + other));
    const values = pairs.flatMap((one) => pairs.map((other) => `${one}${other}z`));
    const variables = Object.fromEntries(values.map((value, at) => [`V${at}`, value]));
    const input = exportText(variables, 'dotenv');
    const read = JSON.parse(execFileSync(PYTHON, ['-c', READ_DOTENV], { input, encoding: 'utf8' }));
    expect(values.filter((A) => dotenvWarning({ A }).includes('python-dotenv'))).toEqual(
      values.filter((value, at) => read[`V${at}`] !== value),
    );
  },
);

test('the warning names dotenv-expand for what looks like a variable or a command, and shows no value', () => {
  for (const REDIS_PASSWORD of ['pa$word', 'pa$1', 'pa$(true)', 'pa\\$']) {
    const warning = dotenvWarning({ REDIS_PASSWORD });
    expect(warning).toMatch(/^Warning: dotenv-expand may change REDIS_PASSWORD.*\nUse REDIS_URL/);
    expect(warning).not.toContain(REDIS_PASSWORD);
  }
  expect(dotenvWarning({ A: 'price$', B: '$-$', C: 'a\\b' })).toBe('');
});
