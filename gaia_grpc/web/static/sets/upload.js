// Hands a file or a pasted text to one of the web process's readers.
import { me } from "../board/data.js";

/** @import { Done, Refused, Socket } from "./types.js" */

const MOST_BYTES = 2 ** 20;

/**
 * @param {Blob} blob
 * @returns {Promise<string>}
 */
const base64Of = (blob) =>
  new Promise((resolve, reject) => {
    /** @type {FileReader} */
    const reader = Object.assign(new FileReader(), {
      onload: () => resolve(/** @type {string} */ (reader.result).split(",")[1] ?? ""),
      onerror: () => reject({ reason: "UNREADABLE" }),
    });
    reader.readAsDataURL(blob);
  });

/**
 * Rejects with a refusal.
 * @template {"read_set" | "read_names"} Name
 * @param {Socket} socket
 * @param {Name} action
 * @param {File | string} source
 * @param {object} [fields]
 * @returns {Promise<Done[Name]>}
 */
export async function upload(socket, action, source, fields) {
  const file = typeof source === "string" ? new File([source], "") : source;
  if (file.size > MOST_BYTES) return Promise.reject({ reason: "FILE_TOO_LARGE" });
  const data = await base64Of(file);
  const request = { do: action, name: file.name, data, teacher_id: me.value || "", ...fields };
  return socket.act(request).catch((/** @type {Refused} */ refusal) => {
    const isText = refusal.reason === "UNKNOWN_ENCODING" && !/\.[ct]sv$/i.test(file.name);
    return Promise.reject(isText ? { ...refusal, reason: "UNKNOWN_TEXT_ENCODING" } : refusal);
  });
}
