/** Lists the fields of the JSON that expressions of the CLI produce, as paths such as `.order.tickets[].seat`, with their types. */
import ts from 'typescript';

type Fields = Map<string, Set<string>>;
type Part = readonly [expression: ts.Node | undefined, path: string];

const PRIMITIVES = [
  [ts.TypeFlags.StringLike, 'string'],
  [ts.TypeFlags.NumberLike, 'number'],
  [ts.TypeFlags.BooleanLike, 'boolean'],
  [ts.TypeFlags.Null, 'null'],
] as const;

const WITHOUT_FIELDS =
  ts.TypeFlags.Any |
  ts.TypeFlags.Unknown |
  ts.TypeFlags.Never |
  ts.TypeFlags.Undefined |
  ts.TypeFlags.NonPrimitive;

/** Returns the object of a spread such as `...(isLate && { delay })`. */
function withoutCondition(node: ts.Node): ts.Node {
  if (ts.isParenthesizedExpression(node)) return withoutCondition(node.expression);
  return ts.isBinaryExpression(node) && node.operatorToken.getText() === '&&' ? node.right : node;
}

function returnsOf(node: ts.Node | undefined): ts.Node[] {
  const body = node && ts.isFunctionLike(node) && 'body' in node ? node.body : undefined;
  if (body === undefined) return [];
  if (!ts.isBlock(body)) return [body];
  const found: ts.Node[] = [];
  const visit = (each: ts.Node): void => {
    if (ts.isReturnStatement(each) && each.expression) found.push(each.expression);
    else if (!ts.isFunctionLike(each)) each.forEachChild(visit);
  };
  visit(body);
  return found;
}

export class JsonFields {
  #fields: Fields = new Map();

  constructor(private readonly checker: ts.TypeChecker) {}

  of(expressions: readonly ts.Node[]): Fields {
    this.#fields = new Map();
    for (const expression of expressions) this.#addExpression(expression, '', []);
    return new Map([...this.#fields].filter(([path]) => path !== '').sort());
  }

  /** Returns the declaration of a name, if the CLI has it. */
  declarationOf(name: ts.Node): ts.Declaration | undefined {
    const { checker } = this;
    const symbol = ts.isShorthandPropertyAssignment(name.parent)
      ? checker.getShorthandAssignmentValueSymbol(name.parent)
      : checker.getSymbolAtLocation(name);
    const target = symbol && symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
    const named = target?.valueDeclaration;
    // A function from `await import()` is declared by a binding, whose type leads to the function.
    const isBinding = named !== undefined && ts.isBindingElement(named);
    const source = isBinding ? checker.getTypeAtLocation(name).getSymbol()?.valueDeclaration : undefined;
    const declaration = source && ts.isFunctionDeclaration(source) ? source : named;
    return declaration?.getSourceFile().fileName.includes('/src/cli/') ? declaration : undefined;
  }

  /** The type `Json` hides the fields, so this method also follows the expression to the code that builds the value. */
  #addExpression(node: ts.Node, path: string, around: readonly ts.Node[]): void {
    if (around.includes(node)) return;
    const type = this.checker.getTypeAtLocation(node);
    this.#addType(this.checker.getAwaitedType(type) ?? type, path, []);
    for (const [part, more] of this.#partsOf(node))
      if (part !== undefined) this.#addExpression(part, path + more, [...around, node]);
  }

  /** Returns the expressions from which a value is built, each with its path inside the value. */
  #partsOf(node: ts.Node): Part[] {
    const same = (...nodes: (ts.Node | undefined)[]) => nodes.map((each) => [each, ''] as const);
    if (ts.isObjectLiteralExpression(node))
      return node.properties.map((each) =>
        ts.isSpreadAssignment(each)
          ? [withoutCondition(each.expression), '']
          : [ts.isPropertyAssignment(each) ? each.initializer : each.name, `.${each.name.getText()}`],
      );
    if (ts.isArrayLiteralExpression(node))
      return node.elements.flatMap((each): Part[] => {
        if (!ts.isSpreadElement(each)) return [[each, '[]'] as const];
        return this.checker.isArrayType(this.checker.getTypeAtLocation(each.expression))
          ? same(each.expression)
          : [];
      });
    if (ts.isCallExpression(node)) {
      const isMap = node.expression.getText().endsWith('.map');
      const results = returnsOf(this.#valueOf(isMap ? node.arguments[0]! : node.expression));
      return results.map((each) => [each, isMap ? '[]' : '']);
    }
    if (ts.isConditionalExpression(node)) return same(node.whenTrue, node.whenFalse);
    if (ts.isBinaryExpression(node) && /^(&&|\?\?)$/.test(node.operatorToken.getText()))
      return same(node.right);
    if (ts.isParenthesizedExpression(node) || ts.isAwaitExpression(node)) return same(node.expression);
    return ts.isIdentifier(node) ? same(this.#valueOf(node)) : [];
  }

  /** Returns the function or the initial value that an expression names. */
  #valueOf(node: ts.Node): ts.Node | undefined {
    if (ts.isFunctionLike(node)) return node;
    const declaration = this.declarationOf(node);
    if (declaration && ts.isVariableDeclaration(declaration)) return declaration.initializer;
    return ts.isFunctionLike(declaration) ? declaration : undefined;
  }

  #addType(type: ts.Type, path: string, around: readonly ts.Type[]): void {
    const { checker } = this;
    if (around.includes(type) || type.flags & WITHOUT_FIELDS || this.#isJson(type)) return;
    const add = (each: ts.Type, more: string): void => this.#addType(each, path + more, [...around, type]);
    if (type.isUnion()) {
      for (const each of type.types) add(each, '');
      return;
    }
    const parts = type.isIntersection() ? type.types : [type];
    const primitive = PRIMITIVES.find(([flag]) => parts.some(({ flags }) => flags & flag))?.[1];
    const element = checker.isArrayLikeType(type) ? type.getNumberIndexType() : undefined;
    const values = type.getStringIndexType();
    const kind = primitive ?? (element ? 'array' : 'object');
    this.#fields.set(path, (this.#fields.get(path) ?? new Set()).add(kind));
    if (primitive !== undefined || type.getCallSignatures().length > 0) return;
    if (element !== undefined) add(element, '[]');
    else if (values !== undefined) add(values, '.*');
    else for (const each of type.getProperties()) add(checker.getTypeOfSymbol(each), `.${each.name}`);
  }

  /** `Json | undefined` has no name, so the type is recognised by its array of itself. */
  #isJson(type: ts.Type): boolean {
    return (
      type.isUnion() &&
      type.types.length > 5 &&
      type.types.some((part) => part.getNumberIndexType()?.aliasSymbol?.name === 'Json')
    );
  }
}
