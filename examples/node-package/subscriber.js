// Prints each alert event of the classroom 5b from now on, once and in order.
import { connect } from "gaia-node";

for await (const { sequence, alert, change } of connect().alerts({ classroomId: "5b" })) {
  console.log(sequence, alert.studentId, alert.pattern, change);
}
