// The peers, whoever needs care first.
import { signal } from "@preact/signals";
import { html } from "../html.js";
import { cluster as words } from "../words.js";

const outcome = signal("");

export function Peers({ socket, found, areReplicas }) {
  const isWhole = found.every((each) => each.status && !each.storesNothing) && found.length > 1;
  const roleOf = ({ status, leads, voter, storesNothing, isCatchingUp }) => {
    if (areReplicas) return status.writable ? words.saves : html`<span class="bad">${words.savesNothing}</span>`;
    if (isCatchingUp) return words.catchesUp;
    if (storesNothing) return html`<span class="bad">${words.cannotSave}</span>`;
    return leads ? words.leads : voter === false ? words.learns : words.follows;
  };
  const handOver = async () => {
    try {
      const { leader_id: leader } = await socket.act({ do: "transfer" });
      outcome.value = words.leadsNow(leader);
    } catch (refused) {
      outcome.value = refused.message;
    }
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
    ${isWhole && !areReplicas && html`<p class="do"><button onClick=${handOver}>${words.tryFailover}</button> <span role="status">${outcome.value}</span></p>`}
  </section>`;
}

const sameData = (same) =>
  same === false ? html`<span class="bad">${words.differs}</span>` : same ? words.identical : "–";
