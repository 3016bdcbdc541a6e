// What stays on the device. Storage may be refused or full: then it lasts as long as the page.

/**
 * @typedef {object} Seat A name that this device holds.
 * @property {string} pass
 * @property {string} name
 * @property {string} title The class.
 * @property {string} classKey Stands for the class, and is not its id.
 * @property {boolean} week Whether it outlasts the lesson.
 * @property {number} endMs
 */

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

  /** Removes all values but those of some parts. @param {Shelf[]} kept */
  clear(kept) {
    const names = [...this.unsaved.keys()];
    try {
      names.push(...Object.keys(this.storage() ?? {}));
    } catch {
      // Then nothing is stored.
    }
    for (const name of names) {
      if (!name.startsWith(this.prefix) || kept.some((each) => name.startsWith(each.prefix)))
        continue;
      this.set(name.slice(this.prefix.length), undefined);
    }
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
    return { getItem, setItem: put, removeItem: put };
  }
}

export const inMemory = () => new Shelf(() => undefined, "");
export const inTab = new Shelf(tabStorage, "gaia.join.");
const onDevice = new Shelf(() => localStorage, "gaia.join.");
const allNotes = onDevice.part("notes");

/** Returns the place for a student's typed text. The next hold has another. @param {Seat} seat */
export const notesOf = (seat) => allNotes.part(seat.pass.slice(-16));

/** Returns the names that this device holds, the one that was used last first. @returns {Seat[]} */
export function seats() {
  const found = onDevice.get("seats");
  return Array.isArray(found) ? found.filter((each) => each?.endMs > Date.now()) : [];
}

/** @param {Seat} seat */
export function keep(seat) {
  save([seat, ...seats().filter((each) => each.pass !== seat.pass)]);
}

/** Removes a name with all that was typed under it. @param {Seat} seat */
export function forget(seat) {
  save(seats().filter((each) => each.pass !== seat.pass));
}

/** @param {Seat[]} all */
function save(all) {
  onDevice.set("seats", all.length > 0 ? all : undefined);
  allNotes.clear(all.map(notesOf));
}

/** Removes the names whose time is over. */
export const tidy = () => save(seats());
