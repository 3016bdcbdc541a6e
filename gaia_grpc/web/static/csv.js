// Tables that a page hands out as files.
import { fullNameOf } from "./board/names.js";
import { byName } from "./words.js";

const MOST_IDS = 2000; // in a list of the socket
const SAVE_MS = 60000; // the browser has read the file by then

export const hasDecimalComma = (0.5).toLocaleString(navigator.language).includes(",");

// The fields of an export that fit it to the reader's spreadsheet.
export const dialect = {
  decimal_comma: hasDecimalComma,
  semicolons: /^(de|fr|it|rm|gsw)-(CH|LI)\b/i.test(navigator.language),
};

/**
 * Returns the order of an export's students. The browser knows how its language sorts.
 * @param {string[]} ids
 */
export const orderOf = (ids) =>
  [...ids].sort((a, b) => byName(fullNameOf(a), fullNameOf(b))).slice(0, MOST_IDS);

/**
 * @param {string} name
 * @param {string} csv
 */
export function saveCsv(name, csv) {
  const href = URL.createObjectURL(new Blob([csv], { type: "text/csv;charset=utf-8" }));
  Object.assign(document.createElement("a"), {
    href,
    download: `${name.replace(/\.$/, "")}.csv`,
  }).click();
  setTimeout(() => URL.revokeObjectURL(href), SAVE_MS);
}
