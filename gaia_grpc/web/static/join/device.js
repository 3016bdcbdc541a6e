// What stays on the device. Storage may be refused or full: then it lasts as long as the page.

export class Shelf {
  /**
   * @param {() => Pick<Storage, "getItem" | "setItem" | "removeItem"> | undefined} storage
   * @param {string} prefix
   * @param {Map<string, unknown>} unsaved what the storage has refused
   */
  constructor(storage, prefix, unsaved = new Map()) {
    this.storage = storage;
    this.prefix = prefix;
    this.unsaved = unsaved;
  }

  /** @param {string} key */
  get(key) {
    const name = this.prefix + key;
    try {
      if (this.unsaved.has(name)) return /** @type {any} */ (this.unsaved.get(name));
      return JSON.parse(this.storage()?.getItem(name) ?? "");
    } catch {
      return undefined;
    }
  }

  /**
   * @param {string} key
   * @param {unknown} value undefined removes it
   */
  set(key, value) {
    const name = this.prefix + key;
    // Safari allows only so many changes of a frame's history.
    if (JSON.stringify(value) === JSON.stringify(this.get(key))) return;
    this.unsaved.set(name, value);
    try {
      const storage = this.storage();
      if (value === undefined) storage?.removeItem(name);
      else storage?.setItem(name, JSON.stringify(value));
      if (storage) this.unsaved.delete(name);
    } catch {
      // It stays in `unsaved`.
    }
  }

  /** @param {string} name */
  part(name) {
    return new Shelf(this.storage, `${this.prefix}${name}.`, this.unsaved);
  }

  keys() {
    const names = [...this.unsaved.keys()];
    try {
      names.push(...Object.keys(this.storage() ?? {}));
    } catch {
      // Then nothing is stored.
    }
    const own = [...new Set(names)].filter((name) => name.startsWith(this.prefix));
    return own.map((name) => name.slice(this.prefix.length));
  }

  /** Removes all values but those of some parts. @param {Shelf[]} kept */
  clear(kept) {
    for (const key of this.keys())
      if (!kept.some((each) => (this.prefix + key).startsWith(each.prefix)))
        this.set(key, undefined);
  }
}

/** A browser may refuse all storage in a frame. The frame's history outlasts a reload too. */
function tabStorage() {
  try {
    return sessionStorage;
  } catch {
    /** @param {string} name @param {string} [text] */
    const put = (name, text) => history.replaceState({ ...history.state, [name]: text }, "");
    /** @param {string} name */
    const getItem = (name) => history.state?.[name];
    return { ...history.state, getItem, setItem: put, removeItem: put };
  }
}

export const inMemory = () => new Shelf(() => undefined, "");
export const inTab = new Shelf(tabStorage, "gaia.join.");
export const onDevice = new Shelf(() => localStorage, "gaia.join.");
