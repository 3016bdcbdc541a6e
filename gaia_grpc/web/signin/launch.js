// Carries the secret of a launch in sessionStorage, for browsers that keep no cookie in a frame.
// The first page of a launch stores it, and the second sends it back.
const form = document.querySelector("form");
const key = `gaia.launch.${form.dataset.nonce}`;
try {
  if (form.dataset.proof) {
    sessionStorage.setItem(key, form.dataset.proof);
  } else {
    form.elements.proof.value = sessionStorage.getItem(key) ?? "";
    sessionStorage.removeItem(key);
  }
} catch {
  // No storage here. The cookie may do, or else the server offers a new tab.
}
form.hidden = true;
form.submit();
