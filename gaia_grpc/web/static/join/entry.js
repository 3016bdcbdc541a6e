// The code and the name, or a personal link.

import { linkTo, NO_ANSWER, pause, post } from "./calls.js";
import { sendAndForget } from "./desk.js";
import { inTab } from "./device.js";
import { hasUnsentText, holderOf, isHeld, seatIn, seats, settle, suspend } from "./seats.js";
import { draw, html, language, onInput, onSubmit, sentence, withName, words } from "./view.js";

/**
 * @typedef {import("./seats.js").Seat} Seat
 * @typedef {{ name: string, holder: string, ticket?: string, child?: string, seat?: Seat }} Name
 *   With a seat, this device has it already. Without a seat or a ticket it is taken.
 * @typedef {{ title: string, scan: string, class: string, names: Name[], extension?: string, expiresInS?: number }} Offer
 * @typedef {{ ticket: string, key: string, holder: string, name: string, child?: string, title: string, classKey: string }} Taking
 * @typedef {{ pass: string, expiresInS: number, title: string, class: string, name: string, child?: string }} Opened
 */

const REFRESH_MS = 3_000;
const RETRY_MS = 1_500;
/** As long as a code lasts, so that the code with which she joined extends nothing. */
const MIN_EXTENSION_MS = 15 * 60_000;
const byName = new Intl.Collator(language, { numeric: true }).compare;

function newKey() {
  const bytes = [...crypto.getRandomValues(new Uint8Array(16))];
  return bytes.map((each) => each.toString(16).padStart(2, "0")).join("");
}

export class Entry {
  /**
   * @param {string} notice
   * @param {(seat: Seat, openedBy?: "link") => void} arrive gets the name that this device holds
   * @param {string} heading replaces the request for a code, after a link has ended
   */
  constructor(notice, arrive, heading = "") {
    this.heading = heading;
    this.notice = notice;
    this.arrive = arrive;
    this.typed = "";
    this.chosen = "";
    /** @type {Offer | undefined} */
    this.offer = undefined;
    this.isBusy = false;
    this.isOpeningLink = false;
    this.isClosed = false;
  }

  /** Goes on where this tab was, or with a scanned code. @param {string} [scanned] */
  async begin(scanned) {
    if (scanned) inTab.set("scan", scanned);
    if (inTab.get("link")) await this.openLink(inTab.get("link"));
    if (inTab.get("taking") && !this.isClosed) await this.take(inTab.get("taking"));
    if (inTab.get("scan") && !this.isClosed) {
      this.change({ typed: scanned?.replace(/\..*/, "") ?? "", isBusy: true });
      await this.lookUp(inTab.get("scan"), Boolean(scanned));
      this.change({ isBusy: false });
    }
    // Others take names, and the teacher frees them.
    while (!this.isClosed) {
      await pause(REFRESH_MS);
      const scan = inTab.get("scan");
      if (!scan || this.isBusy || this.isClosed || document.hidden) continue;
      await this.lookUp(scan, Boolean(scanned || this.offer));
    }
  }

  close() {
    this.isClosed = true;
  }

  /** Asks until there is an answer. The link stays in this tab only until then. @param {string} link */
  async openLink(link) {
    inTab.set("scan", undefined);
    this.change({ isBusy: true, isOpeningLink: true });
    const earlier = seats().find((each) => each.isLink)?.pass;
    while (!this.isClosed) {
      /** @type {import("./calls.js").Outcome<Opened>} */
      const { answer, reason, isPassing } = await post("/join/link", { link, earlier });
      if (this.isClosed) return;
      if (!isPassing) inTab.set("link", undefined);
      if (answer) {
        const { pass, title, name, child } = answer;
        const endMs = Date.now() + answer.expiresInS * 1000;
        const names = { name: name || words.me, child, title, classKey: answer.class };
        return this.arrive(settle({ ...names, pass, endMs, week: true, isLink: true }), "link");
      }
      if (!isPassing) {
        const [heading, notice] = [words.linkFailed, sentence(reason)];
        return this.change({ isBusy: false, isOpeningLink: false, heading, notice });
      }
      this.change({ notice: words.stillTrying });
      await pause(RETRY_MS);
    }
  }

  async submit() {
    if (this.isBusy) return;
    const [, link] = this.typed.split("#link=");
    if (link) return this.openLink(link);
    inTab.set("scan", undefined);
    this.change({ isBusy: true, notice: "", heading: "" });
    await this.lookUp(this.typed, true);
    this.change({ isBusy: false });
  }

  /**
   * @param {string} code
   * @param {boolean} isGiven false for a code that this tab only remembers
   */
  async lookUp(code, isGiven) {
    const before = inTab.get("scan");
    /** @type {import("./calls.js").Outcome<Offer>} */
    const { answer, reason } = await post("/join/names", { code });
    if (this.isClosed || before !== inTab.get("scan")) return;
    if (reason === NO_ANSWER) return this.change({ notice: sentence(reason) });
    inTab.set("scan", answer?.scan);
    if (!answer) {
      const text = before && reason === "NO_SUCH_CODE" ? words.codeEnded : sentence(reason);
      return this.change({ offer: undefined, notice: isGiven ? text : this.notice });
    }
    // Whoever gives a code may be the next child, also of another class.
    if (isGiven && !this.offer) for (const each of seats()) if (!each.week) suspend(each);
    const held = seatIn(answer.class);
    if (held && isHeld(held)) {
      // Another tab has signed her in.
      if (!isGiven && !held.isLink && !held.needsCode) return this.arrive(held);
      // A link lasts months, and may have been tried on a tablet of the school.
      if (!this.offer && held.isLink) suspend(held);
      const own = answer.names.find((each) => each.holder === holderOf(held.pass));
      // A name that is free has lost its hold.
      if (own && (held.isLink || !own.ticket)) own.seat = held;
    }
    answer.names.sort((one, other) => byName(one.name, other.name));
    const isLost = answer.names.some(
      (each) => each.name === this.chosen && !each.ticket && !each.seat,
    );
    if (this.notice === sentence(NO_ANSWER)) this.notice = "";
    if (isLost && !this.isBusy) this.change({ chosen: "", notice: sentence("NAME_HELD") });
    this.change({ offer: answer });
  }

  /**
   * Goes on under the name that this device has. A device that may be shared takes it anew, so the
   * cluster hides the earlier work. Her own does so only for a longer stay.
   * @param {Seat} held
   * @param {string} code
   */
  async takeAgain(held, code) {
    this.change({ isBusy: true });
    /** @type {import("./calls.js").Outcome<Offer>} */
    const { answer, reason } = await post("/join/names", { code, earlier: held.pass });
    if (this.isClosed) return;
    if (!answer) return this.change({ isBusy: false, notice: sentence(reason) });
    const { name, child, title, classKey } = held;
    const names = { holder: holderOf(held.pass), name, child, title, classKey };
    const gainMs = Date.now() + (answer.expiresInS ?? 0) * 1000 - held.endMs;
    if (answer.extension && (!held.week || gainMs > MIN_EXTENSION_MS))
      await this.take({ ticket: answer.extension, key: newKey(), ...names });
    if (held.week && !this.isClosed) this.arrive(settle(held));
    this.change({ isBusy: false });
  }

  async confirm() {
    const { offer, chosen: name } = this;
    const picked = offer?.names.find((each) => each.name === name);
    if (!offer || !picked || this.isBusy) return;
    const { ticket, holder, child, seat } = picked;
    // A hold would replace her link, and end with the lesson.
    if (seat?.isLink) return this.arrive(settle(seat));
    const names = { holder, name, child, title: offer.title, classKey: offer.class };
    if (seat) await this.takeAgain(seat, offer.scan);
    else if (ticket) await this.take({ ticket, key: newKey(), ...names });
    if (!this.isClosed) await this.lookUp(offer.scan, true);
  }

  /** Asks until there is an answer: the name may be this device's already. @param {Taking} taking */
  async take(taking) {
    const { ticket, key, holder, ...names } = taking;
    const last = seatIn(names.classKey);
    const earlier = last?.pass;
    const isSameName = holderOf(earlier ?? "") === holder;
    const unsent = isSameName && hasUnsentText(last) ? "yes" : "";
    inTab.set("taking", taking);
    this.change({ isBusy: true, notice: "" });
    // The new hold would hand in what waits, and so show it. An unsent answer stays as a draft.
    if (last && isSameName && !last.week) await sendAndForget(linkTo(last.pass));
    while (!this.isClosed) {
      /** @type {import("./calls.js").Outcome<{ pass: string, expiresInS: number, week: boolean }>} */
      const { answer, reason, isPassing } = await post("/join/take", {
        ticket,
        key,
        earlier,
        unsent,
      });
      if (this.isClosed) return;
      if (!isPassing) inTab.set("taking", undefined);
      if (answer) {
        const endMs = Date.now() + answer.expiresInS * 1000;
        return this.arrive(settle({ ...names, pass: answer.pass, week: answer.week, endMs }));
      }
      if (!isPassing) return this.change({ isBusy: false, chosen: "", notice: sentence(reason) });
      this.change({ notice: words.stillTrying });
      await pause(RETRY_MS);
    }
  }

  /** @param {Partial<Entry>} changes */
  change(changes) {
    Object.assign(this, changes);
    if (!this.isClosed) draw();
  }
}

/** @param {KeyboardEvent} event */
function ignoreHeldEnter(event) {
  if (event.repeat && event.key === "Enter") event.preventDefault();
}

/** @param {{ entry: Entry, seats: Seat[], sit: (seat: Seat) => void }} props */
export function EntryScreen({ entry, seats: held, sit }) {
  if (entry.isOpeningLink)
    return html`<header>GAIA</header>
      <main><h1 tabindex="-1">${words.oneMoment}</h1><p class="refusal" role="alert">${entry.notice}</p></main>`;
  if (entry.offer) return html`<${Names} entry=${entry} offer=${entry.offer} />`;
  const type = onInput((typed) => entry.change({ typed }));
  const notice = html`<p id="notice" class="refusal" role="alert">${entry.notice}</p>`;
  return html`
    <header>GAIA</header>
    <main>
      <form onSubmit=${onSubmit(() => entry.submit())} onKeyDown=${ignoreHeldEnter}>
        <h1 tabindex="-1">${entry.heading || html`<label for="code">${words.typeCode}</label>`}</h1>
        ${entry.heading && html`${notice}<label for="code" class="soft">${words.codeInClass}</label>`}
        <input id="code" class="code" value=${entry.typed} onInput=${type} aria-describedby="notice"
          autocomplete="off" autocapitalize="characters" autocorrect=${false} spellcheck=${false} enterkeyhint="go" />
        ${!entry.heading && notice}
        <button class="main" aria-disabled=${entry.isBusy}>${entry.isBusy ? words.oneMoment : words.goOn}</button>
      </form>
      ${held.map(
        (seat) => html`<button class="seat" onClick=${() => sit(seat)}>
          ${words.backTo(seat.title)}<small translate="no">${seat.name}</small>
        </button>`,
      )}
    </main>`;
}

/**
 * Asks about the same name in another class.
 * @param {{ seat: Seat, other: Seat, answer: (isHers: boolean) => void }} props
 */
export function DoubtScreen({ seat, other, answer }) {
  return html`
    <header><bdi translate="no">${seat.name}</bdi></header>
    <main key=${other.classKey}>
      <h1 tabindex="-1">${withName(words.alsoIn, other.title)}</h1>
      <p>${withName(words.signedInThere, other.name)}</p>
      <button onClick=${() => answer(true)}>${words.thatIsMe}</button>
      <button onClick=${() => answer(false)}>${words.somebodyElse}</button>
    </main>`;
}

/** @param {{ entry: Entry, offer: Offer }} props */
function Names({ entry, offer }) {
  const back = () => {
    inTab.set("scan", undefined);
    entry.change({ offer: undefined, chosen: "", typed: "", notice: "" });
  };
  /** @param {Name} each */
  const button = ({ name, ticket, seat }) => html`
    <button key=${name} disabled=${!ticket && !seat} aria-pressed=${name === entry.chosen}
      onClick=${() => entry.isBusy || entry.change({ chosen: name, notice: "" })}>
      <bdi translate="no">${name}</bdi>${ticket || seat ? "" : html` <small>${words.taken}</small>`}
    </button>`;
  return html`
    <header>
      <bdi>${offer.title || "GAIA"}</bdi>
      <button class="bare" disabled=${entry.isBusy} onClick=${back}>${words.otherCode}</button>
    </header>
    <main>
      <h1 tabindex="-1">${words.whoAreYou}</h1>
      <p class="soft note">${words.whoReads}</p>
      <div class="names">${offer.names.map(button)}</div>
      <p>${offer.names.length > 0 ? words.nameMissing : words.noNames}</p>
    </main>
    <footer>
      <p class="refusal" role="alert">${entry.notice}</p>
      <button class="main" disabled=${!entry.chosen} aria-disabled=${entry.isBusy} onClick=${() => entry.confirm()}>
        ${entry.chosen ? withName(words.iAm, entry.chosen) : words.pickName}
      </button>
    </footer>`;
}
