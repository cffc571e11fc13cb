// Lays out the Markdown form of the API reference: one page for each subject, on which the exports
// stand in the order in which a reader needs them. api-docs.js calls it.
import { DeclarationReflection, ReflectionGroup, ReflectionKind } from 'typedoc';
import { MarkdownTheme, MarkdownThemeContext } from 'typedoc-plugin-markdown';

/** The pages by the names of their files. Each export must stand on exactly one page. */
const pages = {
  peer: {
    title: 'Peer',
    about: 'A peer in your own process. It also has all [calls](calls.md), such as `publish`.',
    exports: 'createPeer Peer PeerEvents NodeEvents ReadyOptions HandoverOptions Loss',
  },
  options: {
    title: 'Options of a peer',
    about: 'Most services need only [the main options](../../guides/library.md#options).',
    exports: 'PeerOptions Duration',
  },
  calls: {
    title: 'Publish, request and ask',
    about: 'These are the calls that send, with their options and results.',
    exports: `PeerCalls PublishOptions PublishResult PublishProgress RequestOptions Role AskOptions
      AskResult Answer Responder Query ForgetResult`,
  },
  messages: {
    title: 'Messages and subscriptions',
    about: 'These types describe what a peer receives, and what it subscribes to.',
    exports: `Message TopicMessage Gap TopicSelector TopicOptions TopicHandler HandlerOptions
      Validator Verdict`,
  },
  members: {
    title: 'Members',
    about: 'These types describe the peers of a network, and the owner of a key.',
    exports: `MemberInfo MemberEvents Tags TagChanges Member NamedMember Neighbor LostMember
      OwnerOptions OwnerListener`,
  },
  maps: {
    title: 'Shared maps',
    about: '[`peer.map(name)`](peer.md#map) returns a shared map.',
    exports: 'SharedMap MapSetOptions MapEvents MapChange',
  },
  errors: {
    title: 'Errors and warnings',
    about: 'The guide has [a remedy for each error code](../../guides/library.md#errors).',
    exports: `HearsayError ConfigError ListenError PublishError MapError ConnectError TimeoutError
      AbortError WarningDetails WarningCode ProgramWarningCode SetupWarningCode LogWarningCode`,
  },
  monitoring: {
    title: 'Logs and statistics',
    about: 'These types belong to the option `logger` and the method `stats`.',
    exports: 'Logger LogDetails NodeStats PeerStats SeedStats MemoryShare',
  },
  'connected-peer': {
    title: 'A peer in another process',
    about: 'A connected peer also has all [calls](calls.md), such as `publish`.',
    exports: 'connectPeer ConnectOptions ConnectedPeer ConnectedPeerEvents',
  },
  seed: {
    title: 'Seed',
    about: 'Only a network that is no full mesh [needs seeds](../../guides/library.md#seeds).',
    exports: 'createSeed SeedOptions Seed SeedEvents',
  },
  testing: {
    title: 'Testing',
    about: 'Import these from `hearsay/testing`.',
    exports: `createNetwork NetworkOptions Network Conditions PlannedPartition PlannedCrash
      CrashOptions NodeName`,
  },
};

/** These stand first among the options of a peer. */
const mainOptions = [
  'profile',
  'connect',
  'port',
  'host',
  'name',
  'tags',
  'topics',
  'secret',
  'dataDir',
];

/** A type repeats the members of a base this small, which saves the reader a jump. */
const repeatedMembersMax = 2;

export const markdownOptions = {
  plugin: ['typedoc-plugin-markdown'],
  theme: 'manual',
  router: 'module',
  sort: ['source-order'],
  hidePageHeader: true,
  hideBreadcrumbs: true,
  hideGroupHeadings: true,
  expandParameters: true,
  expandObjects: true,
  parametersFormat: 'none',
  interfacePropertiesFormat: 'table',
  classPropertiesFormat: 'table',
  typeDeclarationFormat: 'table',
  tableColumnSettings: { hideInherited: true, hideModifiers: true, hideOverrides: true },
};

export class ManualTheme extends MarkdownTheme {
  getRenderContext(page) {
    const context = new MarkdownThemeContext(this, page, this.application.options);
    // A signature already shows its result, with a link to the type.
    context.partials.signatureReturns = () => '';
    context.partials.inheritance = () => '';
    return context;
  }

  /** A comment names a page by its path in the package, since editors follow no relative link. */
  render(page) {
    return super
      .render(page)
      .replaceAll(/docs\/(\w+\/([\w-]+\.md)(?:#[\w-]+)?)/g, '[$2](../../$1)');
  }
}

/** Replaces the two entry points of a TypeDoc project with one module for each page. */
export function arrangeInPages(project) {
  const exported = project.children.flatMap(({ children }) => children);
  const unplaced = new Map(exported.map((one) => [one.name, one]));
  project.children = Object.entries(pages).map(([name, { title, about, exports }]) => {
    const page = new DeclarationReflection(name, ReflectionKind.Module, project);
    project.registerReflection(page);
    page.readme = [{ kind: 'text', text: `# ${title}\n\n${about}` }];
    for (const exportName of exports.split(/\s+/)) {
      const one = unplaced.get(exportName);
      if (!unplaced.delete(exportName)) throw new Error(`${exportName} is no export to place.`);
      one.parent = page;
      page.addChild(one);
    }
    page.groups = [groupOf('none', page, page.children)];
    return page;
  });
  if (unplaced.size > 0)
    throw new Error(`Add ${[...unplaced.keys()].join(', ')} to a page in scripts/api-pages.js.`);
  project.childrenIncludingDocuments = project.children;
  project.groups = undefined;
  hide(new Set(exported.flatMap(repeatedMembersOf)));
  for (const type of exported.filter(({ name }) => /^(Peer|Seed)Options$/.test(name)))
    sortOptions(type);
}

/** The options come from several types, so their order in the source means nothing to a reader. */
function sortOptions(type) {
  const all = type.children.toSorted((one, other) => one.name.localeCompare(other.name, 'en'));
  const main =
    type.name === 'PeerOptions' ? mainOptions.map((name) => type.getChildByName(name)) : [];
  const further = all.filter((one) => !main.includes(one));
  type.groups =
    main.length === 0
      ? [groupOf('Properties', type, all)]
      : [groupOf('Main options', type, main), groupOf('Further options', type, further)];
  type.typeHierarchy = undefined;
}

function groupOf(title, owner, children) {
  return Object.assign(new ReflectionGroup(title, owner), { children });
}

function hide(members) {
  for (const type of new Set(members.values().map(({ parent }) => parent))) {
    for (const group of type.groups)
      group.children = group.children.filter((one) => !members.has(one));
    type.groups = type.groups.filter(({ children }) => children.length > 0);
  }
}

/**
 * The members that a type inherits from a larger base, whose own section shows them. An error also
 * goes without its constructor and its name, since programs only catch errors.
 */
function repeatedMembersOf({ kind, children = [], extendedTypes = [] }) {
  if (kind === ReflectionKind.Class)
    return children.filter(
      ({ name, flags }) => flags.isInherited || ['constructor', 'name'].includes(name),
    );
  const inherited = extendedTypes
    .map(({ reflection }) => reflection?.children ?? [])
    .filter(({ length }) => length > repeatedMembersMax)
    .flatMap((members) => members.map(({ name }) => name));
  return children.filter(({ name, flags }) => flags.isInherited && inherited.includes(name));
}
