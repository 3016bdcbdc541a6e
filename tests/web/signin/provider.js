// oidc-provider on loopback, for the tests of sign-in: node provider.js MODULES PORT REDIRECT_URI.
// Whoever types an address is its owner. One that begins with "unverified" is not verified.
// For "okta" the ID token has the address and only userinfo the flag. For "split" the ID token has
// the flag and only userinfo the address. For others both are only in userinfo.
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";

const [modules, port, redirectUri] = process.argv.slice(2);
const entry = createRequire(`${modules}/`).resolve("oidc-provider");
const { default: Provider } = await import(pathToFileURL(entry));

const provider = new Provider(`http://localhost:${port}`, {
  clients: [{ client_id: "gaia", client_secret: "a secret: 100%", redirect_uris: [redirectUri] }],
  claims: { email: ["email", "email_verified"] },
  // Its own login page loads a font from the internet.
  features: { devInteractions: { enabled: false } },
  pkce: { required: () => true },
  conformIdTokenClaims: false,
  findAccount: (_, id) => ({ accountId: id, claims: (use) => ({ sub: id, ...claimsOf(id)[use] }) }),
});
const callback = provider.callback();

function claimsOf(email) {
  const userinfo = { email, email_verified: !email.startsWith("unverified") };
  if (email.startsWith("okta")) return { id_token: { email }, userinfo };
  if (email.startsWith("split")) return { id_token: { email_verified: true }, userinfo: { email } };
  return { userinfo };
}

async function logIn(request, response) {
  const accountId = new URL(request.url, provider.issuer).searchParams.get("email");
  if (!accountId) {
    response.setHeader("Content-Type", "text/html");
    response.end('<form><input name="email" aria-label="Address"><button>Log in</button></form>');
    return;
  }
  const grant = new provider.Grant({ accountId, clientId: "gaia" });
  grant.addOIDCScope("openid email");
  const result = { login: { accountId }, consent: { grantId: await grant.save() } };
  await provider.interactionFinished(request, response, result);
}

createServer((request, response) =>
  (request.url.startsWith("/interaction/") ? logIn : callback)(request, response),
).listen(Number(port), "127.0.0.1", () => console.log("ready"));
// Ends with the test's process, however that ends.
process.stdin.on("end", () => process.exit()).resume();
