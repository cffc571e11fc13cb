/** Finds what released declarations offer and programs do not use, with TypeScript's checker. */
import { createRequire } from 'node:module';
import { join } from 'node:path';
import type TypeScript from 'typescript';

// `import` would take seconds to look for its exports.
const ts: typeof TypeScript = createRequire(import.meta.url)('typescript');

type Node = TypeScript.Node;

/** Exports, members of interfaces and classes, and texts that a type allows. */
export function unusedParts(programs: readonly string[], declarations: string): string[] {
  const program = ts.createProgram(programs, {
    strict: true,
    target: ts.ScriptTarget.ES2022,
    module: ts.ModuleKind.Preserve,
    types: ['node'],
    paths: {
      hearsay: [join(declarations, 'index.d.ts')],
      'hearsay/testing': [join(declarations, 'testing/index.d.ts')],
    },
  });
  const checker = program.getTypeChecker();
  const nodesOf = (isWanted: (path: string) => boolean) =>
    program
      .getSourceFiles()
      .filter(({ fileName }) => isWanted(fileName))
      .flatMap(descendantsOf);
  const offered = nodesOf((path) => path.startsWith(declarations));
  if (offered.length === 0) throw new Error(`the programs import nothing from ${declarations}`);
  const written = nodesOf((path) => programs.includes(path));

  const symbols = written.flatMap((node) => symbolsUsedBy(node, checker) ?? []);
  const used = new Set<Node>(symbols.flatMap((symbol) => symbol.declarations ?? []));
  const texts = new Set(written.filter(ts.isStringLiteral).map(({ text }) => text));
  // The interfaces of the flags are not exported, and the settings replace some of their members.
  const settings = offered.filter(isMember).map(nameOf);
  const isHidden = (name: string) =>
    /^(Peer|Seed)Flags$/.test(name) ||
    (/^(Peer|Seed)Flags\./.test(name) &&
      ['$1Settings', 'NodeSettings'].some((own) =>
        settings.includes(name.replace(/^(\w+)Flags/, own)),
      ));
  const unused = offered.flatMap((node) => {
    if (ts.isLiteralTypeNode(node) && ts.isStringLiteral(node.literal))
      return texts.has(node.literal.text) || isUnit(node) ? [] : node.getText();
    return isExport(node) || isMember(node) ? (used.has(node) ? [] : nameOf(node)) : [];
  });
  return unused.filter((name) => !isHidden(name));
}

function descendantsOf(node: Node): Node[] {
  const found: Node[] = [];
  // An import alone is no use.
  if (!ts.isImportDeclaration(node))
    node.forEachChild((child) => void found.push(child, ...descendantsOf(child)));
  return found;
}

function isExport(node: Node): boolean {
  const modifiers = ts.canHaveModifiers(node) ? ts.getModifiers(node) : undefined;
  return modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) === true;
}

function isMember(node: Node): boolean {
  return (
    ts.isPropertySignature(node) || ts.isMethodSignature(node) || ts.isPropertyDeclaration(node)
  );
}

/** The `'ms'` of `'500ms'`. */
function isUnit(node: Node): boolean {
  return ts.findAncestor(node, ts.isTemplateLiteralTypeNode) !== undefined;
}

function nameOf(node: Node): string {
  const name = ts.getNameOfDeclaration(node as TypeScript.Declaration)?.getText();
  if (ts.isSourceFile(node.parent)) return `${name}`;
  return name === undefined ? nameOf(node.parent) : `${nameOf(node.parent)}.${name}`;
}

/** What a name refers to: an export, a member that is read or given, or an event. */
function symbolsUsedBy(node: Node, checker: TypeScript.TypeChecker) {
  const membersOf = (type: TypeScript.Type | undefined, name: string) =>
    (type?.isUnion() ? type.types : [type]).flatMap((one) => one?.getProperty(name) ?? []);
  const { parent } = node;
  if (ts.isStringLiteral(node) && ts.isCallExpression(parent)) {
    const callee = parent.expression;
    if (!ts.isPropertyAccessExpression(callee) || callee.name.text !== 'on') return undefined;
    const { symbol } = checker.getTypeAtLocation(callee.expression);
    const bases = (symbol && checker.getDeclaredTypeOfSymbol(symbol).getBaseTypes()) ?? [];
    const emitter = bases.find(({ symbol }) => symbol.name === 'EventEmitter');
    if (emitter === undefined) return undefined;
    const [events] = checker.getTypeArguments(emitter as TypeScript.TypeReference);
    return membersOf(events, node.text);
  }
  if (!ts.isIdentifier(node)) return undefined;
  if (ts.isObjectLiteralElementLike(parent) && parent.name === node)
    return membersOf(checker.getContextualType(parent.parent as TypeScript.Expression), node.text);
  if (ts.isBindingElement(parent) && ts.isObjectBindingPattern(parent.parent))
    return membersOf(checker.getTypeAtLocation(parent.parent), node.text);
  const symbol = checker.getSymbolAtLocation(node);
  return symbol && symbol.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol;
}
