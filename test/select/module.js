/** Reads what the choice of tests needs to know of a source file. */
import { parseSync, Visitor } from 'oxc-parser';

export const SCRIPT = /\.[cm]?[jt]sx?$/;

/**
 * `imports` are the names of the modules that it loads, so `import type` is left out, and `eagerImports` those that it loads
 * at once. `texts` are its strings, the parts
 * of its templates and its regular expressions, each with its `start` and `end`. `comments` and `help` have only these positions.
 */
export function readModule(file, source) {
  const { comments, module, program } = parseSync(file, source);
  const imports = [
    ...module.staticImports.filter(({ start }) => !source.startsWith('import type ', start)),
    ...module.staticExports.flatMap(({ entries }) => entries).filter(({ isType }) => !isType),
  ].flatMap(({ moduleRequest }) => moduleRequest?.value ?? []);
  const [texts, help, eagerImports] = [[], [], [...imports]];
  const noteHelp = ({ key, value }) => {
    if (['description', 'examples', 'summary'].includes(key.name) && value) help.push(value);
  };
  new Visitor({
    ImportExpression: ({ source: { value } }) => typeof value === 'string' && imports.push(value),
    Literal: ({ end, regex, start, value }) => {
      const text = regex?.pattern.replace(/\\./g, ' ') ?? value;
      if (typeof text === 'string') texts.push({ text, start, end, isPattern: regex !== undefined });
    },
    TemplateElement: ({ end, start, value }) => texts.push({ text: value.cooked ?? '', start, end }),
    Property: noteHelp,
    PropertyDefinition: noteHelp,
  }).visit(program);
  return { imports, eagerImports, texts, comments, help };
}
