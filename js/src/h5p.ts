// H5P tells its page of each answer by an xAPI statement. Only a number of it leaves the device.
// The rules are those of gaia_grpc/files/xapi.py, as far as H5P needs them.

/** Content types whose questions have statements of their own, so that their total is no answer. */
const SETS = [
  "BranchingScenario",
  "Column",
  "CoursePresentation",
  "GameMap",
  "InteractiveBook",
  "InteractiveVideo",
  "QuestionSet",
  "SingleChoiceSet",
  "Summary",
];
const LIBRARY = /h5p\.org\/libraries\/(?:H5P\.)?(\w*)/;

/** `H5P.externalDispatcher`. */
export interface H5PDispatcher {
  on(name: "xAPI", listener: (event: { data?: { statement?: unknown } }) => void): unknown;
}

type Related = { id?: unknown } | undefined;

interface Statement {
  verb?: { id?: unknown };
  object?: { id?: unknown; definition?: { interactionType?: unknown } };
  context?: { contextActivities?: Record<string, Related | Related[]> };
  result?: { success?: unknown; score?: Record<string, unknown> };
}

/** Calls `record` for each answer and hint that the dispatcher tells of. */
export function follow(
  dispatcher: H5PDispatcher,
  record: (metricType: string, value: number) => void,
): void {
  /** Activities whose questions were answered. */
  const parents = new Set<unknown>();
  dispatcher.on("xAPI", (event) => {
    const statement = (event?.data?.statement ?? {}) as Statement;
    const verb = String(statement.verb?.id).toLowerCase().split("/").filter(Boolean).pop() ?? "";
    if (verb.includes("hint")) return record("hint", 1);
    const share = shareOf(statement);
    if (verb !== "answered" || share === undefined || isTotal(statement, parents)) return;
    for (const id of related(statement, "parent")) if (id !== statement.object?.id) parents.add(id);
    if (0 < share && share < 1) record("accuracy", share);
    else record(share >= 1 ? "correct" : "error", 1);
  });
}

function isTotal(statement: Statement, parents: Set<unknown>): boolean {
  const kind = statement.object?.definition?.interactionType;
  if (kind) return kind === "compound";
  const isSet = (id: string) => SETS.includes(LIBRARY.exec(id)?.[1] ?? "");
  return parents.has(statement.object?.id) || related(statement, "category").some(isSet);
}

/** Returns the ids of related activities. xAPI allows one activity instead of a list. */
function related({ context }: Statement, relation: string): string[] {
  const found = [context?.contextActivities?.[relation]].flat();
  return found.map((each) => each?.id).filter((id) => typeof id === "string");
}

/** Returns how much of the answer was right; undefined if it is not graded. */
function shareOf({ result }: Statement): number | undefined {
  const [min = 0, max, raw, scaled] = ["min", "max", "raw", "scaled"]
    .map((name) => result?.score?.[name])
    .map((value) => (Number.isFinite(value) ? (value as number) : undefined));
  if (min === 0 && max === 0) return undefined;
  if (typeof result?.success === "boolean") return Number(result.success);
  return raw !== undefined && max !== undefined && max > min ? (raw - min) / (max - min) : scaled;
}
