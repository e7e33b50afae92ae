/**
 * Reads the SDK's declarations with the TypeScript compiler. Assignability to the old declarations would not be enough, because it
 * permits the removal of an optional field, and forbids a new error reason.
 */
import ts from 'typescript';
import { type Member, objectOf, type Shape, type Surface, unionOf } from './surface.js';

const isDeclaredIn = (symbol: ts.Symbol | undefined, files: RegExp): boolean =>
  files.test(symbol?.declarations?.[0]?.getSourceFile().fileName ?? '');

class TypeReader {
  readonly surface: Surface = {};
  readonly #names = new Map<ts.Type, string>();

  constructor(private readonly checker: ts.TypeChecker) {}

  addModule(name: string, file: ts.SourceFile): void {
    const { checker, surface } = this;
    for (const exported of checker.getExportsOfModule(checker.getSymbolAtLocation(file)!)) {
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      if (symbol.flags & ts.SymbolFlags.Type)
        surface[`${name} type ${exported.name}`] = {
          isType: true,
          anyOf: [this.#shape(checker.getDeclaredTypeOfSymbol(symbol))],
        };
    }
    for (const value of checker.getTypeOfSymbol(checker.getSymbolAtLocation(file)!).getProperties())
      surface[`${name} ${value.name}`] = this.#shape(checker.getTypeOfSymbol(value));
  }

  #shape(type: ts.Type): Shape {
    // The proto files are recorded separately, so the name of a generated type is enough.
    for (const each of [type.aliasSymbol, type.symbol])
      if (isDeclaredIn(each, /\/proto\/generated\//))
        return this.checker.getFullyQualifiedName(each!).replace(/^".*"\./, '');
    const isInterface =
      type.getSymbol() && type.symbol.flags & (ts.SymbolFlags.Interface | ts.SymbolFlags.Class);
    if (isInterface && isDeclaredIn(type.symbol, /\/node_modules\/(typescript|@types)\//))
      return this.#container(type, type.symbol.name);
    const symbol = type.aliasSymbol ?? (isInterface ? type.symbol : undefined);
    if (symbol === undefined) return this.#structure(type);
    if (!this.#names.has(type)) {
      let name = `#${symbol.name}`;
      for (let count = 2; name in this.surface; count += 1) name = `#${symbol.name}-${count}`;
      this.#names.set(type, name);
      this.surface[name] = {}; // Reserves the name while the members are read.
      this.surface[name] = this.#structure(type);
    }
    return { $ref: this.#names.get(type) };
  }

  /** Records a built-in type, such as a promise or an array, by its name and its type arguments. */
  #container(type: ts.Type, name: string): Shape {
    const { typeArguments = [] } = type as ts.TypeReference;
    // The argument of Uint8Array depends on the compiler's version.
    if (name === 'Uint8Array' || type.isClassOrInterface()) return name;
    return objectOf(
      typeArguments.map((each, at) => [`${name}[${at}]`, this.#shape(each), true]),
      name,
    );
  }

  #union(types: readonly ts.Type[]): Shape {
    const texts = types.filter((each) => each.isStringLiteral()).map(({ value }) => value);
    const others = new Set(types.filter((each) => !each.isStringLiteral()).map((each) => this.#shape(each)));
    const isBoolean = types.filter(({ flags }) => flags & ts.TypeFlags.BooleanLiteral).length === 2;
    return unionOf([
      ...(texts.length > 0 ? [{ type: 'string', enum: texts }] : []),
      ...(isBoolean
        ? ['boolean', ...[...others].filter((each) => typeof each === 'string' || each.type !== 'boolean')]
        : others),
    ]);
  }

  #structure(type: ts.Type): Shape {
    const { checker } = this;
    if (type.flags & ts.TypeFlags.TypeParameter) return 'generic';
    if (type.isUnion()) return this.#union(type.types);
    if (type.isLiteral()) return { type: typeof type.value, enum: [type.value] };
    if (type.flags & ts.TypeFlags.BooleanLiteral)
      return { type: 'boolean', enum: [checker.typeToString(type)] };
    if (!(type.flags & ts.TypeFlags.StructuredType)) return checker.typeToString(type);
    if (checker.isTupleType(type)) return this.#container(type, 'tuple');
    const signatures = [...type.getCallSignatures(), ...type.getConstructSignatures()];
    if (signatures.length > 0) return unionOf(signatures.map((each) => this.#call(each)));
    return objectOf([
      ...type
        .getProperties()
        .filter(({ name }) => !name.startsWith('#'))
        // The compiler appends an arbitrary number to the name of a symbol such as Symbol.asyncIterator.
        .map((each) =>
          this.#member(each.name.replace(/@\d+$/, ''), each, !(each.flags & ts.SymbolFlags.Optional)),
        ),
      ...checker.getIndexInfosOfType(type).map((index): Member => ['*', this.#shape(index.type)]),
    ]);
  }

  #call(signature: ts.Signature): Shape {
    const inputs = signature.parameters.map((each, at) => {
      const { questionToken, dotDotDotToken } = each.valueDeclaration as ts.ParameterDeclaration;
      return this.#member(`argument ${at + 1}`, each, !questionToken && !dotDotDotToken);
    });
    return {
      type: 'function',
      takes: objectOf(inputs),
      members: { result: this.#shape(signature.getReturnType()) },
    };
  }

  #member(name: string, symbol: ts.Symbol, isRequired: boolean): Member {
    const type = this.checker.getTypeOfSymbol(symbol);
    if (isRequired || !type.isUnion()) return [name, this.#shape(type), isRequired];
    return [name, this.#union(type.types.filter(({ flags }) => !(flags & ts.TypeFlags.Undefined)))];
  }
}

/** @param modules The path of each module's declaration file, by the name that an application imports. */
export function sdkSurface(modules: Readonly<Record<string, string>>, types: string[] = []): Surface {
  const program = ts.createProgram(Object.values(modules), {
    strict: true,
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.esnext.d.ts'],
    types,
  });
  const reader = new TypeReader(program.getTypeChecker());
  for (const [name, path] of Object.entries(modules)) reader.addModule(name, program.getSourceFile(path)!);
  return reader.surface;
}
