// What students and teachers are called: by the school's roster, unless a name was typed in this browser.
//
// Without `classroom.own_classes`, typed names stay in the browser. Equal names get a number.
import { computed, signal } from "@preact/signals";
import { inCell } from "../cell.js";
import { entryOf, stored } from "../stored.js";

export const typed = stored(inCell("gaia.names"), {}); // id -> name
export const served = signal({}); // id -> { name, short }, from the server; never stored
export const inRoom = signal([]); // the students of the open class

export const fullNameOf = (id) => entryOf(typed.value, id) || entryOf(served.value, id)?.name || id;

const firstOf = (name) => name.split(" ")[0];

// Returns id -> the shortest form that no other student has: "Ana", "Ana B.", "Ana Berg", and at last
// the name with the id.
export function tellApart(names) {
  const forms = [...names].map(([id, name]) => {
    const [first, ...others] = name.split(" ");
    return [first, others.length ? `${first} ${[...others.at(-1)][0]}.` : first, name, `${name} (${id})`];
  });
  const isOwn = (form, step) => forms.filter((each) => each[step] === form).length === 1;
  return new Map([...names.keys()].map((id, at) => [id, forms[at].find(isOwn)]));
}

// The server tells its own names apart. A typed name stands as it was typed, unless another student's
// begins the same.
const apart = computed(() => {
  const names = inRoom.value.map((id) => [id, fullNameOf(id)]);
  const clashes = ([, name]) => {
    const alike = names.filter(([, other]) => firstOf(other) === firstOf(name));
    return alike.length > 1 && alike.some(([id]) => entryOf(typed.value, id));
  };
  return tellApart(new Map(names.filter(clashes)));
});

export const nameOf = (id) => apart.value.get(id) || entryOf(typed.value, id) || entryOf(served.value, id)?.short || id;

// A number, a class or an address after a name is no part of it.
const cellsOf = (line) => line.split(/[,;\t]/).filter((cell, at) => at < 2 || !/[0-9@]/.test(cell));

// Reads lines such as `student-17, Ben` or `student-17, Ben, Berg`.
export const parseNames = (text) =>
  Object.fromEntries(
    text
      .split("\n")
      .map((line) => (/[,;\t]/.test(line) ? cellsOf(line) : line.trim().split(/\s+/)))
      .map(([id, ...parts]) => [id.trim().normalize(), parts.join(" ").trim().replace(/\s+/g, " ")])
      .filter(([id, name]) => id && name),
  );
