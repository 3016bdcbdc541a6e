// The rules of a store, for the real one and for the fake that the outbox is tested with.

import "fake-indexeddb/auto";
import assert from "node:assert/strict";
import { beforeEach, describe, test } from "node:test";
import { IDBFactory } from "fake-indexeddb";
import { type Batch, keyOf } from "../src/batch.js";
import { BrowserStore, type Store } from "../src/store.js";
import { batchOf, FakeDevice } from "./fakes.js";

let device: FakeDevice;

beforeEach(() => {
  device = new FakeDevice();
  globalThis.indexedDB = new IDBFactory();
  // The items are its only own properties.
  const items: Record<string, string> = Object.create({
    getItem: (key: string) => items[key] ?? null,
    setItem: (key: string, value: string) => Object.assign(items, { [key]: value }),
    removeItem: (key: string) => delete items[key],
  });
  Object.defineProperty(globalThis, "localStorage", { value: items, configurable: true });
});

/** Returns the keys in both parts of a read. It also waits for the store's earlier writes. */
async function parts(store: Store): Promise<string[][]> {
  const found: string[][] = [];
  await store.read((batches) => found.push(batches.map(keyOf)));
  return found;
}

const KINDS: Record<string, (holder: string) => Store> = {
  "the browser's store": (holder) => new BrowserStore(holder),
  "the fake store": (holder) => device.openStore(holder),
};

for (const [name, open] of Object.entries(KINDS)) {
  async function filled(holder: string, ...batches: Batch[]): Promise<Store> {
    const store = open(holder);
    for (const batch of batches) store.put(batch);
    await parts(store);
    return store;
  }

  describe(name, () => {
    test("gives a later page the holder's batches, ordered by the text of the key", async () => {
      const store = await filled("ana", batchOf(2), batchOf(3), batchOf(10));
      await filled("ben", batchOf(1, 1, "other"));
      store.remove(batchOf(3));
      assert.deepEqual(await parts(open("ana")), [[], ["tab.10", "tab.2"]]);
    });

    test("stashes the last 50 batches that are not written", async () => {
      device.losesWrites = true; // the real one writes only after its first read
      const store = open("ana");
      for (let sequence = 101; sequence <= 160; sequence++) store.put(batchOf(sequence));
      store.stash();
      const [stashed, written] = await parts(open("ana"));
      assert.deepEqual([stashed?.length, stashed?.[0], written], [50, "tab.111", []]);
    });

    test("does not bring back a batch that is removed during a read", async () => {
      const store = await filled("ana", batchOf(1));
      const reading = parts(store);
      store.remove(batchOf(1));
      assert.deepEqual(await reading, [[], []]);
    });

    test("gives no expired batch", async () => {
      await filled("ana", { ...batchOf(1), madeAtMs: Date.now() - 56 * 60_000 }, batchOf(2));
      assert.deepEqual(await parts(open("ana")), [[], ["tab.2"]]);
    });

    test("clears the holder's batches of all tabs, and no others", async () => {
      await filled("ana", batchOf(1));
      await filled("ben", batchOf(1, 1, "other"));
      await open("ana").clear();
      assert.deepEqual(await parts(open("ana")), [[], []]);
      assert.deepEqual(await parts(open("ben")), [[], ["other.1"]]);
    });
  });
}

test("the stored format is the released one, which devices may still hold", async () => {
  const batch = batchOf(7);
  const entry = { ...batch, holder: "ana" };
  const store = new BrowserStore("ana");
  store.put(batch);
  store.stash();
  assert.deepEqual(JSON.parse(localStorage.getItem("gaia.batch.tab.7") ?? ""), entry);
  await parts(store);
  const database = await resultOf(indexedDB.open("gaia", 1));
  const table = database.transaction("batches").objectStore("batches");
  assert.deepEqual(await resultOf(table.get("tab.7")), entry);
});

function resultOf<Result>(request: IDBRequest<Result>): Promise<Result> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = reject;
  });
}
