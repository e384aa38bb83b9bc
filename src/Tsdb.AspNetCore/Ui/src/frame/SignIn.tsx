import { useEffect } from "preact/hooks";
import { access, signIn } from "../api/status";
import icon from "../icon.svg";
import { result, run } from "../pages/query/model/runner";
import { isApplication } from "../state/host";
import { hasEnded, mayChangeUser, reload, signInRequest } from "../state/session";
import { Button } from "../widgets/Button";
import { Form } from "../widgets/Form";
import { Notice } from "../widgets/Notice";

/** Returns to the page of an anonymous user. */
function resume() {
  if (hasEnded.value) return reload();
  access.value = result.value = signInRequest.value = undefined;
  run();
}

async function submit({ token, lasting }: Record<string, string>) {
  if (!mayChangeUser()) return;
  if (await signIn(token, lasting !== undefined)) reload();
  else resume();
}

export function SignedOut() {
  useEffect(() => {
    document.title = "Signed out · TsdbServer";
  }, []);
  return (
    <main class="empty">
      <h1>Signed out</h1>
      <a href={access.value?.canSignIn ? "login" : "./"}>Sign in</a>
    </main>
  );
}

export function SignIn({ reason }: { reason?: string }) {
  useEffect(() => {
    document.title = "Sign in · TsdbServer";
    document.querySelector("input")?.focus();
  }, []);
  return (
    <main class="sign-in card padded stack">
      <h1 class="row">
        <img src={icon} alt="" width="22" height="22" />
        Sign in to TsdbServer
      </h1>
      {reason && (
        <Notice kind="warning" title="Signed out">
          {reason}
        </Notice>
      )}
      <Form action="Sign in" onSubmit={submit}>
        <label class="field">
          Access token
          <input type="password" name="token" autocomplete="current-password" required />
        </label>
        <label class="row">
          <input type="checkbox" name="lasting" />
          Stay signed in on this device
        </label>
      </Form>
      {access.value && !access.value.name && <Button onClick={resume}>Continue without signing in</Button>}
      {isApplication ? (
        <p class="muted">Use a bearer token that this application accepts.</p>
      ) : (
        <p class="muted">
          An administrator creates tokens on the Server page, or with <code>tsdb token create</code>.
        </p>
      )}
    </main>
  );
}
