/**
 * The exported types of a built copy of conclave, as the compiler sees them from another package. Only names and shapes count: not
 * the files that declare them, nor how they are written.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  API,
  ModifierFlags,
  type Symbol as Name,
  type Project,
  SignatureKind,
  SymbolFlags,
  type Type,
} from 'typescript/sync';

/** Who makes a value. A new field breaks programs that make it, and a new `null` those that get it. */
type Maker = 'program' | 'conclave' | 'unknown';

/** `isWanted`: picks the exports, such as `conclave/ring:Ring`. The shape of any other type is spelled out where it is used. */
export function typeFacts(root: string, isWanted: (name: string) => boolean): readonly string[] {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const modules = Object.keys(exports)
    .filter((path) => !path.endsWith('.json'))
    .map((path) => path.replace('.', 'conclave'));
  const folder = mkdtempSync(join(tmpdir(), 'conclave-types-'));
  const api = new API({ cwd: folder });
  try {
    const [file, settings] = [join(folder, 'program.mts'), join(folder, 'tsconfig.json')];
    const program = modules.map((name) => `export * from '${name}';`).join('\n');
    mkdirSync(join(folder, 'node_modules'));
    symlinkSync(root, join(folder, 'node_modules', 'conclave'));
    writeFileSync(file, program);
    writeFileSync(
      settings,
      JSON.stringify({ compilerOptions: { strict: true, module: 'nodenext', lib: ['es2023'], types: [] } }),
    );
    const project = api.createSnapshot({ openProjects: [settings] }).getProjects()[0] as Project;
    const { checker } = project;
    const exported = modules.flatMap((name) =>
      checker
        .getExportsOfModule(checker.getSymbolAtPosition(file, program.indexOf(`'${name}'`) + 1) as Name)
        .map(
          (one) =>
            [
              `${name}:${one.name}`,
              one.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(one) : one,
            ] as const,
        ),
    );
    return new Shapes(project).of(exported.filter(([name]) => isWanted(name)));
  } finally {
    api.close();
    rmSync(folder, { recursive: true });
  }
}

class Shapes {
  private readonly facts: string[] = [];
  private readonly names = new Map<Type, string>();
  private readonly described = new Set<string>();
  /** The types that are being spelled out, to end recursion. */
  private readonly open = new Set<Type>();

  constructor(
    private readonly project: Project,
    private readonly checker = project.checker,
  ) {}

  of(exported: readonly (readonly [string, Name])[]): readonly string[] {
    const short = (name: string): string => name.replace(/.*:/, '');
    const types = exported
      .filter(([, { flags }]) => flags & SymbolFlags.Type)
      .map(([name, one]) => [short(name), this.checker.getDeclaredTypeOfSymbol(one)] as const);
    for (const [name, type] of types)
      if (type.isObjectType() || type.isUnionType()) this.names.set(type, name);
    for (const [name, type] of types) this.describe(name, type, 'unknown');
    for (const [name, one] of exported) {
      this.facts.push(name);
      if (one.flags & SymbolFlags.Value)
        this.use(`value ${short(name)}`, this.checker.getTypeOfSymbol(one), 'conclave');
    }
    return this.facts;
  }

  /** A place at which a value has this type. */
  private use(path: string, type: Type | undefined, maker: Maker): void {
    if (type === undefined) return;
    const name = this.names.get(type);
    // A union of plain values is spelled out, so that a parameter may accept more later.
    if (name !== undefined && !(type.isUnionType() && type.getTypes().every((one) => !one.isObjectType()))) {
      this.facts.push(path, `${path} is ${name}`);
      this.describe(name, type, maker);
    } else if (!this.open.has(type)) {
      this.open.add(type);
      this.describe(path, type, maker);
      this.open.delete(type);
    }
  }

  private describe(path: string, type: Type, maker: Maker): void {
    const key = `${path} ${type.id} ${maker}`;
    if (this.described.has(key)) return;
    this.described.add(key);
    this.facts.push(path);
    if (type.isUnionType()) {
      for (const one of type.getTypes()) this.use(`${path}${this.variant(one)}`, one, maker);
    } else if (!type.isObjectType() && !type.isIntersectionType()) {
      const text = type.isTypeParameter() ? 'a type parameter' : this.checker.typeToString(type);
      this.facts.push(`${path} is ${text}`);
      if (maker === 'conclave' && !type.isLiteralType()) this.facts.push(`${path} requires handling ${text}`);
    } else if (
      this.checker.isTupleType(type) ||
      (this.isBuiltIn(type.getSymbol()) && type.getSymbol()?.name !== '__type')
    ) {
      const name = type.getSymbol()?.name ?? 'a tuple';
      this.facts.push(`${path} is ${name}`);
      const parts =
        type.isTypeReference() && !/\dArray$/.test(name) ? this.checker.getTypeArguments(type) : [];
      for (const [place, part] of parts.entries()) this.use(`${path}<${place}>`, part, maker);
    } else {
      const isInstance = (type.getSymbol()?.flags ?? 0) & SymbolFlags.Class;
      this.members(path, type, isInstance ? 'conclave' : maker);
      this.calls(path, type, maker);
    }
  }

  private members(path: string, type: Type, maker: Maker): void {
    for (const member of this.checker.getPropertiesOfType(type)) {
      if (
        member.name === 'prototype' ||
        this.isBuiltIn(member) ||
        isHidden(member.valueDeclaration?.resolve())
      )
        continue;
      const name = member.name.replace(/^.*@(\w+)@\d+$/, '[$1]');
      if (maker === 'program' && !(member.flags & SymbolFlags.Optional))
        this.facts.push(`${path} requires ${name}`);
      this.use(`${path}.${name}`, this.checker.getTypeOfSymbol(member), maker);
    }
    for (const { valueType } of this.checker.getIndexInfosOfType(type))
      this.use(`${path}.*`, valueType, maker);
  }

  private calls(path: string, type: Type, maker: Maker): void {
    const caller = ({ program: 'conclave', conclave: 'program', unknown: 'unknown' } as const)[maker];
    for (const [kind, verb] of [
      [SignatureKind.Call, ''],
      [SignatureKind.Construct, '.new'],
    ] as const) {
      for (const [overload, signature] of this.checker.getSignaturesOfType(type, kind).entries()) {
        if (isHidden(signature.declaration?.resolve())) continue;
        const call = `${path}${verb}${"'".repeat(overload)}`;
        for (const [place, parameter] of signature.getParameters().entries()) {
          const { dotDotDotToken, questionToken } = (parameter.valueDeclaration?.resolve() ?? {}) as Record<
            string,
            unknown
          >;
          if (maker === 'conclave' && !dotDotDotToken && !questionToken)
            this.facts.push(`${call}() requires argument ${place + 1}`);
          this.use(
            `${call}(${dotDotDotToken ? '...' : ''}${place + 1})`,
            this.checker.getTypeOfSymbol(parameter),
            caller,
          );
        }
        this.use(`${call}()`, this.checker.getReturnTypeOfSignature(signature), maker);
      }
    }
  }

  /** Tells the members of a union apart by their tag. */
  private variant(type: Type): string {
    const tag = ['type', 'kind'].map((name) => this.checker.getPropertyOfType(type, name)).find(Boolean);
    const value = tag && this.checker.getTypeOfSymbol(tag);
    return value?.isLiteralType() ? `[${value.value}]` : '';
  }

  private isBuiltIn(name: Name | undefined): boolean {
    const path = name?.declarations[0]?.path;
    return (
      path !== undefined && this.project.program.getSourceFileMetadataByPath(path)?.isDefaultLibrary === true
    );
  }
}

function isHidden(declaration: object | undefined): boolean {
  const { modifierFlags = 0 }: { modifierFlags?: number } = declaration ?? {};
  return (modifierFlags & (ModifierFlags.Private | ModifierFlags.Protected)) !== 0;
}
