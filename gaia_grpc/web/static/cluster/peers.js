// The peers, whoever needs care first.
import { useEffect, useState } from "preact/hooks";
import { html } from "../html.js";
import { cluster as words } from "../words.js";
import { act } from "./actions.js";

export function Peers({ socket, found, areReplicas }) {
  const [successor, setSuccessor] = useState(""); // of the last failover that was tried here
  const hasTakenOver = found.some((each) => each.leads && each.nodeId === successor);
  useEffect(() => (hasTakenOver ? () => setSuccessor((now) => (now === successor ? "" : now)) : undefined), [hasTakenOver]);
  const mayAct = !socket.welcome?.only_reads && !socket.welcome?.only_status;
  const isWhole = found.every((each) => each.status && !each.storesNothing) && found.length > 1;
  const roleOf = ({ status, leads, voter, storesNothing, isCatchingUp }) => {
    if (areReplicas) return status.writable ? words.saves : html`<span class="bad">${words.savesNothing}</span>`;
    if (isCatchingUp) return words.catchesUp;
    if (storesNothing) return html`<span class="bad">${words.cannotSave}</span>`;
    return leads ? words.leads : voter === false ? words.learns : words.follows;
  };
  const handOver = async () => {
    const response = await act(socket, words.tryFailover, { do: "transfer" });
    if (response) setSuccessor(response.leader_id);
  };
  return html`<section aria-labelledby="peers">
    <h2 id="peers">${words.peers}</h2>
    <table>
      <thead><tr><th>${words.peer}</th><th>${words.role}</th><th class="n">${words.behind}</th><th class="n">${words.data}</th></tr></thead>
      <tbody>
        ${found.map(
          ({ nodeId, leads, status, behind, voter, storesNothing, isCatchingUp }) => html`<tr key=${nodeId}>
              <th>${nodeId}</th>
              <td>${status ? roleOf({ status, leads, voter, storesNothing, isCatchingUp }) : html`<span class="bad">${words.isGone}</span>`}</td>
              <td class="n">${behind === null ? "–" : words.count(behind)}</td>
              <td class="n">${sameData(status?.same_data)}</td>
            </tr>
            ${status?.resources && html`<tr class="why"><td colspan="4" class="soft">${words.resources(status.resources)}</td></tr>`}`,
        )}
      </tbody>
    </table>
    ${mayAct && isWhole && !areReplicas && html`<p class="do"><button onClick=${handOver}>${words.tryFailover}</button> <span role="status">${hasTakenOver && words.leadsNow(successor)}</span></p>`}
  </section>`;
}

const sameData = (same) =>
  same === false ? html`<span class="bad">${words.differs}</span>` : same ? words.identical : "–";
