// Tables that a page hands out as files.
const SAVE_MS = 60000; // the browser has read the file by then

export const hasDecimalComma = (0.5).toLocaleString(navigator.language).includes(",");

// The fields of an export that fit it to the reader's spreadsheet.
export const dialect = {
  decimal_comma: hasDecimalComma,
  semicolons: /^(de|fr|it|rm|gsw)-(CH|LI)\b/i.test(navigator.language),
};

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
