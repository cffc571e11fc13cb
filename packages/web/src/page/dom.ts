/**
 * Builds elements; the compiler turns JSX into calls of `h`. Every string becomes a text node, so
 * nothing from a log can become markup.
 */

/** `false` and `undefined` add nothing to their parent. */
export type Child = Node | string | false | undefined | readonly Child[];
type Attributes = Readonly<Record<string, string | number | boolean | undefined>>;

export declare namespace h.JSX {
  type Element = HTMLElement;
  type IntrinsicElements = Record<keyof HTMLElementTagNameMap, Record<string, unknown>>;
}

/** @param given the attributes. `left` and `width` are percentages of the parent's width. */
export function h<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  given?: Attributes | null,
  ...children: Child[]
): HTMLElementTagNameMap[K] {
  const { left, width, ...attributes } = given ?? {};
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (value === undefined || (value === false && !name.startsWith('aria-'))) continue;
    element.setAttribute(name, value === true && !name.startsWith('aria-') ? '' : String(value));
  }
  if (left !== undefined) element.style.left = `${left}%`;
  if (width !== undefined) element.style.width = `${width}%`;
  element.append(...nodesOf(children));
  return element;
}

function nodesOf(child: Child): Node[] {
  if (child === false || child === undefined) return [];
  if (typeof child === 'string') return [document.createTextNode(child)];
  return child instanceof Node ? [child] : child.flatMap(nodesOf);
}

/** Changes only what differs, so that focus, scrolling and selected text survive an update. */
export function update(parent: Element, ...children: Child[]): void {
  const wanted = nodesOf(children);
  while (parent.childNodes.length > wanted.length) parent.lastChild?.remove();
  wanted.forEach((node, index) => {
    const old = parent.childNodes[index];
    if (old === undefined) parent.append(node);
    else if (old.isEqualNode(node)) return;
    else if (
      old instanceof HTMLElement &&
      node instanceof HTMLElement &&
      old.tagName === node.tagName
    ) {
      for (const name of old.getAttributeNames())
        if (!node.hasAttribute(name)) old.removeAttribute(name);
      for (const { name, value } of Array.from(node.attributes)) {
        // The content security policy refuses the attribute, but not the property.
        if (name === 'style') old.style.cssText = value;
        else old.setAttribute(name, value);
      }
      update(old, Array.from(node.childNodes));
    } else old.replaceWith(node);
  });
}
