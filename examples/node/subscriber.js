// Prints each alert event of the classroom 5b from now on, once and in order.
import { follow } from "./cluster.js";

// Progress messages tell a quiet class from a frozen peer.
const request = { filter: { classroomId: "5b" }, progressIntervalMs: 1000 };
for await (const { event, throughSequence, clusterId } of follow("SubscribeAlerts", request)) {
  if (event) console.log(event.sequence, event.alert.studentId, event.alert.pattern, event.change);
  // The cursor. Store it too, if the program must go on after its own restart.
  Object.assign(request, { afterSequence: throughSequence, clusterId });
}
