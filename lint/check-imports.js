/**
 * Holds the imports to lint/layers.js, and rejects cycles between files or modules. Types count, since a file that needs
 * another's type cannot be read without it.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseSync } from 'oxc-parser';
import { BARRIERS, FACES, FOUNDATIONS, INJECTED_IO, MODULES } from './layers.js';

const projectFolder = fileURLToPath(new URL('..', import.meta.url));

/** The problems of a project, one line each. `sources`: text by path from the project's folder. */
export function importProblems(sources) {
  const imports = new Map([...sources].map(([path, text]) => [path, importsOf(path, text)]));
  const files = new Map();
  const modules = new Map();
  const problems = [];
  for (const [path, specifiers] of imports) {
    const targets = specifiers
      .filter((name) => name.startsWith('.'))
      .map((name) => resolve(sources, path, name));
    files.set(path, targets);
    for (const target of targets) addTo(modules, moduleOf(path), moduleOf(target));
    problems.push(
      ...forbidden(
        path,
        targets,
        specifiers.filter((name) => !name.startsWith('.')),
      ),
    );
  }
  for (const cycle of cycles(files)) problems.push(`These files import each other: ${cycle.join(', ')}`);
  for (const cycle of cycles(modules)) problems.push(`These modules import each other: ${cycle.join(', ')}`);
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

/** The innermost module that contains a file, or its folder if none does. */
function moduleOf(path) {
  const folder = posix.dirname(path.replace(/^src\//, ''));
  return [...MODULES.keys()].findLast((name) => isWithin(folder, name)) ?? folder;
}

/** What a file imports and its module may not. */
function forbidden(path, targets, packages) {
  const name = moduleOf(path);
  const module = MODULES.get(name);
  if (module === undefined) return [`${path}: the module ${name} is not in lint/layers.js`];
  const unlisted = packages.filter((one) => !module.packages.some((allowed) => isWithin(one, allowed)));
  return [
    ...targets.map((target) => [
      target,
      name === moduleOf(target)
        ? objectionWithin(path, target)
        : (objection(name, moduleOf(target), target) ?? objectionToInside(target)),
    ]),
    ...unlisted.map((one) => [one, `lint/layers.js does not list it for ${name}`]),
  ].flatMap(([target, reason]) => (reason === null ? [] : `${path} imports ${target}, but ${reason}`));
}

/** Why a file may not import another one of its module, or null if it may. */
function objectionWithin(importer, imported) {
  const hasBoth = (folder) => [importer, imported].every((path) => isWithin(path, `src/${folder}`));
  const parents = Object.keys(FOUNDATIONS).filter(hasBoth);
  if (parents.length === 0) return null;
  for (const parent of parents) {
    const folders = FOUNDATIONS[parent];
    const placeOf = (path) => folders.findIndex((folder) => isWithin(path, `src/${parent}/${folder}`));
    const [own, other] = [placeOf(importer), placeOf(imported)];
    if (own >= 0 && (other < 0 || other > own))
      return `within ${parent}, ${folders[own]} may import only ${folders.slice(0, own + 1).join(', ')}`;
  }
  return barrier(importer.replace('src/', ''), imported.replace('src/', ''));
}

/** Why other modules may not import a file, or null if they may. */
function objectionToInside(imported) {
  const name = moduleOf(imported);
  const face = FACES[name];
  if (face === undefined || face.some((file) => imported === `src/${name}/${file}`)) return null;
  return `the face of ${name} is only ${face.join(' and ')}`;
}

/** Why one module may not import `file` of another, or null if it may. */
function objection(importer, imported, file) {
  const [own, other] = [MODULES.get(importer), MODULES.get(imported)];
  if (other === undefined) return 'that is in no module';
  if (other.level > own.level) return 'that is in a higher layer';
  if (own.isPure && !other.isPure && !INJECTED_IO.includes(imported)) return `${importer} must stay pure`;
  return barrier(importer, file.replace('src/', ''));
}

/** The reason of the barrier between two paths within `src`, or null if there is none. */
function barrier(importer, imported) {
  const covers = (folders, name) => folders.some((folder) => isWithin(name, folder));
  const applies = ({ from, to, except = [] }) =>
    covers(from, importer) && covers(to, imported) && !except.includes(importer);
  return BARRIERS.find(applies)?.reason ?? null;
}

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
