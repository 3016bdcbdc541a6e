// A page shows one cell, which `?cell=south` names. Without it, that is the web process's own one.
export const cellIn = (search) => new URLSearchParams(search).get("cell") ?? "";
export const cell = cellIn(location.search);

// Returns the address of a page in a cell.
export const inCell = (path, name = cell) => (name ? `${path}?cell=${encodeURIComponent(name)}` : path);

export const classAddress = (classroomId, name = cell) => inCell(`/class/${encodeURIComponent(classroomId)}`, name);

export const studentAddress = (classroomId, studentId) =>
  inCell(`/class/${encodeURIComponent(classroomId)}/${encodeURIComponent(studentId)}`);
