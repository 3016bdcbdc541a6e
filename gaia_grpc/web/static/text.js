// Keeps texts current on a page that the browser translates.
//
// A translator replaces text nodes, and Preact would go on updating the ones that it removed. So each
// text is set as the `textContent` of an element, which also replaces the outdated translation.

/** @typedef {Record<string, unknown> | null} Props */
/** @typedef {(type: unknown, props: Props, ...children: unknown[]) => unknown} CreateElement */
/** @typedef {(strings: TemplateStringsArray, ...values: unknown[]) => import("preact").ComponentChildren} Template */

/** @param {unknown} child */
const isText = (child) => typeof child === "string" || typeof child === "number";
/** @param {unknown} child */
const isTextOrEmpty = (child) => isText(child) || child == null || typeof child === "boolean";

/**
 * Preact sets `translate` as a property, for which "no" would mean true. Commands are never translated.
 * @param {unknown} type
 * @param {Props} props
 */
function withTranslate(type, props) {
  const { translate, ...others } = props ?? {};
  const value = type === "code" || type === "pre" || type === "kbd" ? "no" : translate;
  // No property has this spelling, so Preact sets the attribute, and removes it from a reused element.
  return value ? { ...others, TRANSLATE: value } : others;
}

/**
 * Returns the tag for templates.
 * @param {{ bind(h: CreateElement): Template }} htm
 * @param {CreateElement} h
 * @returns {Template}
 */
export function bindTemplates(htm, h) {
  /**
   * Wraps adjacent texts in one element, so that they stay one sentence and one flex item.
   * The other children keep their indexes, by which Preact recognizes them.
   * @param {unknown[]} children
   * @returns {unknown[]}
   */
  function wrapTexts(children) {
    let pending = "";
    return children.map((child, index) => {
      if (!isTextOrEmpty(child)) return Array.isArray(child) ? wrapTexts(child) : child;
      if (isText(child)) pending += child;
      if (index + 1 < children.length && isTextOrEmpty(children[index + 1])) return null;
      const textContent = pending;
      pending = "";
      return textContent.trim() ? h("gaia-text", { textContent }) : textContent || null;
    });
  }

  const template = htm.bind((type, given, ...children) => {
    const props = withTranslate(type, given);
    if (typeof type !== "string" || children.length === 0) return h(type, props, ...children);
    if (!children.every(isTextOrEmpty)) return h(type, props, ...wrapTexts(children));
    const textContent = children.filter(isText).join("");
    // Preact sets no properties in SVG, so a new text needs a new element there.
    if (type === "text") return h("g", null, h(type, { ...props, key: textContent }, textContent));
    return h(type, textContent ? { ...props, textContent } : props);
  });

  return (strings, ...values) => {
    const roots = template(strings, ...values);
    return Array.isArray(roots) ? wrapTexts(roots) : roots;
  };
}

/**
 * Appends the length of a name. A mark before it would hide its first letter, by which Spanish chooses its "and".
 * @param {string} name
 */
function mark(name) {
  const text = String(name).replace(/\0/g, "");
  return `${text}\0${text.length}\0`;
}

/**
 * Returns functions that show a sentence in which a translator leaves names and answers as they are.
 * @param {Template} html
 */
export function bindNames(html) {
  /** @param {(keep: typeof mark) => string} sentence passes each name through `keep` */
  function withNames(sentence) {
    const parts = sentence(mark).split("\0");
    const children = [];
    while (parts.length > 1) {
      const [text = "", length] = parts.splice(0, 2);
      const start = text.length - Number(length);
      children.push(text.slice(0, start), html`<bdi translate="no">${text.slice(start)}</bdi>`);
    }
    return html`<gaia-text>${children}${parts}</gaia-text>`;
  }

  /**
   * @param {(name: string) => string} sentence
   * @param {string} name
   */
  const withName = (sentence, name) => withNames((keep) => sentence(keep(name)));
  /**
   * @param {(names: string[]) => string} sentence
   * @param {string[]} names
   */
  const withList = (sentence, names) => withNames((keep) => sentence(names.map(keep)));
  return { withList, withName, withNames };
}
