// A page shows one cell, which `?cell=south` names. Without it, that is the web process's own one.
export const cellIn = (search) => new URLSearchParams(search).get("cell") ?? "";
export const cell = cellIn(location.search);

// Returns the address of a page in a cell.
export const inCell = (path, name = cell) => (name ? `${path}?cell=${encodeURIComponent(name)}` : path);

// Browsers drop the segments `.` and `..`, even if they are escaped. No id holds a `~`.
const segmentOf = (id) => (/^\.\.?$/.test(id) ? `~${id}` : encodeURIComponent(id));
export const idIn = (segment) => decodeURIComponent(segment).replace(/^~/, "").normalize();

export const classAddress = (classroomId, name = cell) => inCell(`/class/${segmentOf(classroomId)}`, name);

export const studentAddress = (classroomId, studentId) =>
  inCell(`/class/${segmentOf(classroomId)}/${studentId === "answers" ? "~answers" : segmentOf(studentId)}`);

// If a student is called `answers`, /class/ID/answers stays theirs, and `~` stands for "any question".
export const hasNamesake = (classroom) => Boolean(classroom?.studentIds?.includes("answers"));
export const answersAddress = (classroomId, questionId, classroom) =>
  inCell(`/class/${segmentOf(classroomId)}/answers${questionId ? `/${segmentOf(questionId)}` : hasNamesake(classroom) ? "/~" : ""}`);

// `page` is sets, edit, projector, results, links or names. The ids are class, set and student, as far as it has them.
export const pageAddress = (page, ...ids) => inCell(["", page, ...ids.filter(Boolean).map(segmentOf)].join("/"));

// Any time in a lesson names it.
export const lessonAddress = (classroomId, atMs) => inCell(`/lesson/${segmentOf(classroomId)}/${atMs}`);

export const termAddress = (classroomId, studentId) =>
  inCell(`/term/${segmentOf(classroomId)}${studentId ? `/${segmentOf(studentId)}` : ""}`);
