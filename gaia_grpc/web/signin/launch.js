// Carries the secret of a launch for browsers that keep no cookie in a frame. The first page of a
// launch stores it, and the second sends it back. After a registration it tells the LMS to go on.

// A frame that may store nothing still keeps its name. A tab's name does not count: the site that
// opens a tab chooses it, and could so finish a launch of its own there.
const inName = {
  setItem(key, value) {
    window.name = `${key} ${value} ${window.name}`;
  },
  getItem: (key) => (window.name.startsWith(`${key} `) ? window.name.split(" ")[1] : null),
  removeItem(key) {
    if (this.getItem(key)) window.name = window.name.split(" ").slice(2).join(" ");
  },
};

function carry(form, storage) {
  if (!form.dataset.nonce) return; // a chosen activity, on its way to the LMS
  const key = `gaia.launch.${form.dataset.nonce}`;
  if (form.dataset.proof) {
    storage.setItem(key, form.dataset.proof);
  } else {
    form.elements.proof.value = storage.getItem(key) ?? "";
    storage.removeItem(key);
  }
}

if (document.querySelector("[data-registered]")) {
  (opener ?? parent).postMessage({ subject: "org.imsglobal.lti.close" }, "*");
} else {
  const form = document.querySelector("form");
  try {
    carry(form, sessionStorage);
  } catch {
    if (top !== self) carry(form, inName);
  }
  form.hidden = true;
  form.submit();
}
