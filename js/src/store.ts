// Keeps batches over a reload. Storage may be missing, full, or never answer, so no caller waits
// for it or fails with it.

import { type Batch, isExpired, keyOf } from "./batch.js";

const DATABASE = "gaia";
const TABLE = "batches";
const PREFIX = "gaia.batch.";
/** localStorage is small, and the page needs it too. */
const MAX_STASHED = 50;

interface Entry extends Batch {
  holder: string;
}

/** The stored batches of one holder: one student in one classroom and app. No method throws. */
export interface Store {
  readonly holder: string;
  put(batch: Batch): void;
  remove(batch: Batch): void;
  /** Saves the last batches at once. A page that closes may lose the writes of `put`. */
  stash(): void;
  /** Passes the holder's batches to `take`, in two parts. Deletes the expired ones of everybody. */
  read(take: (batches: Batch[]) => void): Promise<void>;
  /** Deletes all batches of the holder, also those of other tabs. */
  clear(): Promise<void>;
  close(): void;
}

/** Keeps the batches in IndexedDB, and the stash in localStorage. */
export class BrowserStore implements Store {
  private database: IDBDatabase | undefined;
  private opening: Promise<void> | undefined;
  /** Entries that IndexedDB has not confirmed. */
  private readonly unwritten = new Map<string, Entry>();
  /** For each read under way, the keys that were removed since it began. */
  private readonly reads = new Set<Set<string>>();

  constructor(readonly holder: string) {}

  put(batch: Batch): void {
    const entry = { ...batch, holder: this.holder };
    this.unwritten.set(keyOf(entry), entry);
    this.write(entry);
  }

  remove(batch: Batch): void {
    const key = keyOf(batch);
    this.unwritten.delete(key);
    for (const removed of this.reads) removed.add(key);
    attempt(() => localStorage.removeItem(PREFIX + key));
    void this.transact("readwrite", (table) => table.delete(key));
  }

  stash(): void {
    for (const [key, entry] of [...this.unwritten].slice(-MAX_STASHED)) {
      attempt(() => localStorage.setItem(PREFIX + key, JSON.stringify(entry)));
    }
  }

  async read(take: (batches: Batch[]) => void): Promise<void> {
    const removed = new Set<string>();
    const sort = (found: unknown[]) => {
      const batches: Batch[] = [];
      for (const entry of found.filter(isEntry)) {
        if (isExpired(entry) || removed.has(keyOf(entry))) this.remove(entry);
        else if (entry.holder === this.holder) batches.push(entry);
      }
      take(batches);
    };
    this.reads.add(removed);
    sort(readStash());
    await this.open();
    sort((await this.transact("readonly", (table) => table.getAll())) ?? []);
    this.reads.delete(removed);
  }

  async clear(): Promise<void> {
    this.unwritten.clear();
    await this.read((batches) => {
      for (const batch of batches) this.remove(batch);
    });
    // Transactions run in order, so this one ends after the deletions.
    await this.transact("readonly", (table) => table.count());
  }

  close(): void {
    void this.opening?.then(() => this.database?.close());
  }

  private write(entry: Entry): void {
    const key = keyOf(entry);
    void this.transact("readwrite", (table) => table.put(entry, key)).then((written) => {
      if (written) this.unwritten.delete(key);
    });
  }

  private open(): Promise<void> {
    this.opening ??= new Promise<IDBDatabase>((resolve, reject) => {
      const request = indexedDB.open(DATABASE, 1);
      request.onupgradeneeded = () => request.result.createObjectStore(TABLE);
      request.onsuccess = () => resolve(request.result);
      request.onerror = reject;
    }).then(
      (database) => {
        this.database = database;
        // A page that deletes the database would wait for this connection.
        database.onversionchange = () => database.close();
        for (const entry of this.unwritten.values()) this.write(entry);
      },
      () => {},
    );
    return this.opening;
  }

  /** Returns the request's result once it is committed; undefined after any failure. */
  private transact<Result>(
    mode: IDBTransactionMode,
    ask: (table: IDBObjectStore) => IDBRequest<Result>,
  ): Promise<Result | undefined> {
    return new Promise((resolve) => {
      if (!this.database) return resolve(undefined);
      try {
        const transaction = this.database.transaction(TABLE, mode);
        const request = ask(transaction.objectStore(TABLE));
        transaction.oncomplete = () => resolve(request.result);
        transaction.onabort = () => resolve(undefined);
      } catch {
        // Safari loses its connection in the background. The next `read` opens a new one.
        this.database = this.opening = undefined;
        resolve(undefined);
      }
    });
  }
}

function readStash(): unknown[] {
  const keys = attempt(() => Object.keys(localStorage)) ?? [];
  return keys
    .filter((key) => key.startsWith(PREFIX))
    .map((key) => attempt(() => JSON.parse(localStorage.getItem(key) ?? "")));
}

function isEntry(found: unknown): found is Entry {
  const entry = found as Partial<Entry> | undefined;
  return [entry?.metrics, entry?.omissions].every(
    (list) => Array.isArray(list) && list.every((each) => Number.isInteger(each?.eventTimeMs)),
  );
}

export function attempt<Result>(action: () => Result): Result | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
