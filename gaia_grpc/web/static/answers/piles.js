// Puts answers on cards, and similar cards side by side. Similar answers often deserve different marks
// ("it floats", "it never floats"), so only equal texts share a card.
const SIMILAR = 0.5; // cosine of the 4-grams of two texts
export const MOST_CARDS = 120; // grouping costs the square of their number

// Only white space may differ: "CO" is not "Co".
export const tidy = (text) => text.trim().replace(/[^\S\n]+/g, " ").replace(/ ?\n\s*/g, "\n");

const MOST_LINES = 25;

// Returns a text as the page shows it: whole, but of a bounded height, and in the order in which a grader reads it.
export function shown(text) {
  const lines = tidy(text.replace(/[\u202a-\u202e\u2066-\u2069]/g, "")).split("\n");
  return [...lines.slice(0, MOST_LINES - 1), lines.slice(MOST_LINES - 1).join(" ↵ ")].join("\n").trimEnd();
}

// Returns a card, { key, text, ids }, for each text, in the order of the answers. Answers that differ in
// `kindOf` share none.
export function cardsOf(answers, kindOf = () => "") {
  const cards = new Map();
  for (const answer of answers) {
    const text = tidy(answer.text);
    const name = `${kindOf(answer)}\n${text}`;
    if (!cards.has(name)) cards.set(name, { key: answer.answerId, text, ids: [] });
    cards.get(name).ids.push(answer.answerId);
  }
  return [...cards.values()];
}

function gramsOf(text) {
  const words = ` ${text.toLowerCase().match(/[\p{L}\p{N}\p{M}]+/gu)?.join(" ") ?? text} `;
  return new Set(Array.from({ length: Math.max(words.length - 3, 1) }, (_, at) => words.slice(at, at + 4)));
}

function cosine(one, other) {
  let shared = 0;
  for (const gram of one) shared += other.has(gram);
  return shared / Math.sqrt(one.size * other.size);
}

// Returns lists of similar cards, the longest first. The last has the cards that are like no other.
export function pilesOf(cards) {
  const piles = [];
  for (const card of cards) {
    const grams = gramsOf(card.text);
    const [best] = piles.map((pile) => ({ pile, near: cosine(grams, pile.grams) })).sort((a, b) => b.near - a.near);
    if (best?.near >= SIMILAR) best.pile.cards.push(card);
    else piles.push({ grams, cards: [card] });
  }
  const lists = piles.map((each) => each.cards);
  return [...lists.filter((each) => each.length > 1).sort((a, b) => b.length - a.length), lists.filter((each) => each.length === 1).flat()];
}
