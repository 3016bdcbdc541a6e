// One sentence: what happened, what it means, and what to do.
import { html } from "../html.js";
import { cluster as words } from "../words.js";

const LEAST_FREE = 1e9; // bytes; below it a disk counts as nearly full

// Returns the peers with their names, whoever needs care first.
export function readPeers({ peers }) {
  const answers = Object.entries(peers).map(([address, status]) => ({ address, ...status }));
  const living = answers.filter((each) => !each.error);
  const members = [...(living.find((each) => each.peers)?.peers ?? [])];
  const newest = Math.max(0, ...living.map((each) => Number(each.commitIndex ?? 0)));
  // Each replica names itself as the leader, since it takes writes.
  const areReplicas = living.some((each) => each.role === "PEER_ROLE_REPLICA");
  const leader = living.filter((each) => !areReplicas && each.leaderId === each.nodeId).sort((a, b) => b.term - a.term)[0];
  if (areReplicas) {
    // One that is cut off from the stream may not know the others.
    for (const each of living) if (!members.some(({ nodeId }) => nodeId === each.nodeId)) members.push(each);
  }
  const found = members.map(({ nodeId, clientAddress, voter }) => {
    const status = living.find((each) => each.nodeId === nodeId);
    const behind = status ? Math.max(newest - Number(status.appliedIndex ?? 0), 0) : null;
    // The leader knows this of all members, and without one each peer knows it of itself.
    const reports = [leader, status].flatMap((each) => each?.peers ?? []).filter((member) => member.nodeId === nodeId && member.storesNothing);
    const storesNothing = reports.length > 0;
    const isCatchingUp = storesNothing && reports.every((member) => member.catchingUp);
    return { nodeId, clientAddress, voter, status, behind, storesNothing, isCatchingUp, leads: leader?.nodeId === nodeId };
  });
  const care = (peer) => (peer.status ? (peer.status.same_data === false || peer.storesNothing ? 1 : peer.leads ? 2 : 3) : 0);
  found.sort((a, b) => care(a) - care(b));
  return { found, living, leader, areReplicas, asked: answers.length };
}

const isFull = ({ status }) => status?.resources && Number(status.resources.freeDiskBytes ?? 0) < LEAST_FREE;

// Returns { bad, rest, text, command }: the title is `bad` in red, then `rest`.
export function judge({ found, living, leader, areReplicas }) {
  if (!living.length) return words.nobody;
  const gone = found.filter((each) => !each.status);
  const majority = areReplicas ? 1 : Math.floor(found.length / 2) + 1;
  const names = gone.map((each) => each.nodeId);
  if (found.length - gone.length < majority) return words.noMajority(names, found.length, majority);
  const notStoring = found.filter((each) => each.status && each.storesNothing && !each.isCatchingUp).map((each) => each.nodeId);
  const catchingUp = found.filter((each) => each.status && each.isCatchingUp).map((each) => each.nodeId);
  if (!areReplicas && !leader?.writable) {
    if (notStoring.length) return words.storesNothing(notStoring, true);
    if (!catchingUp.length) return words.noLeader;
    const waiting = words.catchingUp(catchingUp, true);
    // Starting the peer that is gone may end the outage sooner than waiting.
    return names.length ? { ...words.gone(names), rest: `, ${waiting.rest}`, text: waiting.text } : waiting;
  }
  const other = found.find((each) => each.status?.same_data === false);
  if (other) return areReplicas ? words.replicasDiffer : words.otherData(other.nodeId);
  const cutOff = found.filter(({ status }) => areReplicas && status && !status.writable).map((each) => each.nodeId);
  if (cutOff.length) return words.cutOff(cutOff, cutOff.length + gone.length === found.length);
  if (names.length) return words.gone(names, found.length - names.length === majority);
  if (notStoring.length) return words.storesNothing(notStoring, false);
  const noSnapshots = found.find((each) => each.status?.ownSnapshotDoesNotFit);
  if (noSnapshots) return words.snapshotDoesNotFit(noSnapshots.nodeId);
  const full = found.find(isFull);
  if (full) return words.fullDisk(full.nodeId, full.status.resources.freeDiskBytes);
  if (catchingUp.length) return words.catchingUp(catchingUp, false);
  return areReplicas ? words.replicasWell(found.length) : words.well(found.length, leader.nodeId);
}

export function Verdict({ peers, concerns }) {
  const { bad, rest, text, command } = judge(peers);
  return html`<section class="verdict" aria-live="polite">
    <h1>${bad && html`<span class="bad">${bad}</span>`}${rest}</h1>
    <p>${text}</p>
    ${command && html`<pre>${command}</pre>`}
    ${concerns.length > 0 &&
    html`<p class="concerns">${words.toLookAt} ${concerns.map(([address, what]) => html`<a href=${address}>${what}</a>`)}</p>`}
  </section>`;
}
