/**
 * Holds the code to the table in lint/rooms.js: a room imports what the table names, and there are no cycles, neither
 * between files nor between rooms. Types count, since a file that needs another's type cannot be read without it.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseSync } from 'oxc-parser';
import { ROOMS } from './rooms.js';

const projectFolder = fileURLToPath(new URL('..', import.meta.url));

/** The problems of a project, one line each. `sources`: text by path from the project's folder. */
export function importProblems(sources) {
  const imports = new Map([...sources].map(([path, text]) => [path, importsOf(path, text)]));
  const files = new Map();
  const rooms = new Map();
  const problems = [];
  for (const [path, specifiers] of imports) {
    const targets = specifiers
      .filter((name) => name.startsWith('.'))
      .map((name) => resolve(sources, path, name));
    files.set(path, targets);
    for (const target of targets) addTo(rooms, roomOf(path), roomOf(target));
    problems.push(
      ...forbidden(
        path,
        targets,
        specifiers.filter((name) => !name.startsWith('.')),
      ),
    );
  }
  for (const cycle of cycles(files)) problems.push(`These files import each other: ${cycle.join(', ')}`);
  for (const cycle of cycles(rooms)) problems.push(`These rooms import each other: ${cycle.join(', ')}`);
  return problems;
}

/** All that a file imports, exports from elsewhere or names in a type, as it is written. */
function importsOf(path, text) {
  const { module, program, errors } = parseSync(path, text);
  if (errors.length > 0) throw new Error(`${path} cannot be parsed: ${errors[0].message}`);
  const reexports = module.staticExports.flatMap(({ entries }) =>
    entries.map((entry) => entry.moduleRequest?.value),
  );
  const dynamic = module.dynamicImports
    .map(({ moduleRequest: { start, end } }) => text.slice(start, end))
    // A name that is computed is unknown here.
    .filter((name) => /^['"]/.test(name))
    .map((name) => name.slice(1, -1));
  const all = [...module.staticImports.map((one) => one.moduleRequest.value), ...reexports, ...dynamic];
  return [...new Set([...all, ...importedTypes(program)])].filter((name) => name !== undefined);
}

/** What is imported where a type stands: `import('./file.js').Type`. */
function importedTypes(node) {
  if (node === null || typeof node !== 'object') return [];
  const here = node.type === 'TSImportType' ? [node.source.value] : [];
  return [...here, ...Object.values(node).flatMap(importedTypes)];
}

/** The file that is meant by a relative import, as the compiler finds it. */
function resolve(sources, importer, specifier) {
  const path = posix.join(posix.dirname(importer), specifier);
  const candidates = [path, path.replace(/\.js$/, '.ts'), path.replace(/\.js$/, '.tsx')];
  return candidates.find((candidate) => sources.has(candidate)) ?? candidates[1];
}

/** `src/raft/core.ts` is in raft, `commands/get.ts` in commands; of a room within another one, the inner counts. */
function roomOf(path) {
  const place = path.replace(/^src\//, '');
  const rooms = Object.keys(ROOMS).filter((room) => place.startsWith(`${room}/`));
  return rooms.sort((one, other) => other.length - one.length)[0] ?? place.split('/')[0];
}

/** What a file imports and its room may not. */
function forbidden(path, targets, packages) {
  const name = roomOf(path);
  const room = ROOMS[name];
  if (room === undefined) return [`${path}: the room ${name} is not in lint/rooms.js`];
  const rooms = [name, 'versions', ...words(room.rooms)];
  const files = words(room.files).map((file) => `src/${file}`);
  return [
    ...targets.filter((target) => !rooms.includes(roomOf(target)) && !files.includes(target)),
    ...packages.filter((one) => !words(room.packages).some((allowed) => isWithin(one, allowed))),
  ].map((target) => `${path} imports ${target}, which ${name} may not: see lint/rooms.js`);
}

const words = (text = '') => text.split(' ').filter((word) => word !== '');

/** `ink` allows all of that package, `node:*` every module of Node. */
const isWithin = (specifier, allowed) =>
  allowed.endsWith('*')
    ? specifier.startsWith(allowed.slice(0, -1))
    : specifier === allowed || specifier.startsWith(`${allowed}/`);

function addTo(graph, from, to) {
  if (!graph.has(from)) graph.set(from, new Set());
  if (from !== to) graph.get(from).add(to);
}

/** The strongly connected parts of a graph that have more than one member (Tarjan 1972). */
function cycles(graph) {
  const [order, lowest, stack, found] = [new Map(), new Map(), [], []];
  const visit = (node) => {
    order.set(node, order.size);
    lowest.set(node, order.get(node));
    stack.push(node);
    for (const next of graph.get(node) ?? []) {
      if (!order.has(next)) visit(next);
      if (stack.includes(next)) lowest.set(node, Math.min(lowest.get(node), lowest.get(next)));
    }
    if (lowest.get(node) !== order.get(node)) return;
    const part = stack.splice(stack.indexOf(node));
    if (part.length > 1) found.push(part.sort());
  };
  for (const node of graph.keys()) if (!order.has(node)) visit(node);
  return found;
}

/** The sources of this project, by path. */
function readSources() {
  const isSource = (name) => /\.tsx?$/.test(name);
  const paths = ['commands', 'src'].flatMap((folder) =>
    readdirSync(join(projectFolder, folder), { recursive: true }).map((name) => posix.join(folder, name)),
  );
  return new Map(
    paths.filter(isSource).map((path) => [path, readFileSync(join(projectFolder, path), 'utf8')]),
  );
}

if (process.argv[1] === fileURLToPath(import.meta.url)) {
  const problems = importProblems(readSources());
  for (const problem of problems) console.error(problem);
  process.exitCode = problems.length > 0 ? 1 : 0;
}
