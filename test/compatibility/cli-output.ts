/**
 * Finds the JSON fields and exit codes of each command in the CLI's source. Running the commands would not show them all, because many
 * appear only after a fault. A command's output is everything that the code which its action can reach passes on as JSON.
 */
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Command } from 'commander';
import ts from 'typescript';
import { JsonFields } from './json-fields.js';
import { objectOf, type Surface, unionOf } from './surface.js';

function printsJson(call: ts.CallExpression): boolean {
  const isOutput = (node: ts.Node): boolean =>
    ts.isCallExpression(node) && /\.out$/.test(node.expression.getText());
  const name = call.expression.getText();
  if (name === 'JSON.stringify') return ts.findAncestor(call, isOutput) !== undefined;
  return /^(renderJson|renderJsonLine|printJson)$/.test(name);
}

/** The source file of a command's action, and the number of actions before it in that file. */
export type ActionPlace = readonly [path: string, earlier: number];

/** Records the place of each action while the program is built, from the stack of its call of `action`. */
export function recordActions(prototype: Command): Map<Command, ActionPlace> {
  const places = new Map<Command, ActionPlace>();
  const { action } = prototype;
  prototype.action = function (this: Command, run) {
    const [, url, line] = /(file:\S+):(\d+):\d+/.exec(new Error().stack?.split('\n')[2] ?? '') ?? [];
    if (url?.includes('/dist/src/cli/')) {
      const path = fileURLToPath(url);
      const before = readFileSync(path, 'utf8')
        .split('\n', Number(line) - 1)
        .join('\n');
      places.set(this, [
        path.replace(/\/dist\/(src\/.*)\.js$/, '/$1.ts'),
        before.split('.action(').length - 1,
      ]);
    }
    return action.call(this, run);
  };
  return places;
}

function* descendants(node: ts.Node): Generator<ts.Node> {
  const children: ts.Node[] = [];
  node.forEachChild((child) => void children.push(child));
  yield node;
  for (const child of children) yield* descendants(child);
}

/** Returns the nodes of `start`, and of every declaration of the CLI to which they refer, directly or not. */
function reachableFrom(start: ts.Node, fields: JsonFields): ts.Node[] {
  const declarations = new Set([start]);
  const nodes: ts.Node[] = [];
  for (const declaration of declarations)
    for (const node of descendants(declaration)) {
      nodes.push(node);
      const target = ts.isIdentifier(node) ? fields.declarationOf(node) : undefined;
      if (
        target &&
        (ts.isFunctionDeclaration(target) ||
          ts.isClassDeclaration(target) ||
          ts.isVariableDeclaration(target))
      )
        declarations.add(target);
    }
  return nodes;
}

const nameOf = (command: Command): string =>
  command.parent === null ? command.name() : `${nameOf(command.parent)} ${command.name()}`;

/** @param exitCodes The table `EXIT`. */
export function outputSurface(
  places: ReadonlyMap<Command, ActionPlace>,
  exitCodes: Readonly<Record<string, number>>,
  errorsFile: string,
): Surface {
  const program = ts.createProgram([errorsFile, ...[...places.values()].map(([path]) => path)], {
    strict: true,
    module: ts.ModuleKind.NodeNext,
    lib: ['lib.esnext.d.ts'],
    types: ['node'],
  });
  const fields = new JsonFields(program.getTypeChecker());
  const outputOf = (start: ts.Node): Surface[string] => {
    const printed: ts.Node[] = [];
    const codes = new Set<number | undefined>();
    for (const node of reachableFrom(start, fields)) {
      if (ts.isPropertyAssignment(node) && node.name.getText() === 'json') printed.push(node.initializer);
      if (ts.isShorthandPropertyAssignment(node) && node.name.text === 'json') printed.push(node.name);
      if (ts.isCallExpression(node) && printsJson(node)) printed.push(node.arguments[0]!);
      if (ts.isPropertyAccessExpression(node) && node.expression.getText() === 'EXIT')
        codes.add(exitCodes[node.name.text]);
    }
    return objectOf([
      ...[...fields.of(printed)].map(
        ([path, types]) => [`json ${path}`, unionOf([...types].sort())] as const,
      ),
      ...[...codes].sort().map((code) => [`exit ${code}`, 'code'] as const),
    ]);
  };
  const surface: Surface = { 'an error': outputOf(program.getSourceFile(errorsFile)!) };
  for (const [command, [path, earlier]] of places) {
    const actions = [...descendants(program.getSourceFile(path)!)]
      .filter(ts.isCallExpression)
      .filter(
        ({ expression }) => ts.isPropertyAccessExpression(expression) && expression.name.text === 'action',
      )
      .sort((a, b) => a.expression.end - b.expression.end);
    surface[nameOf(command)] = outputOf(actions[earlier]!.arguments[0]!);
  }
  return surface;
}
