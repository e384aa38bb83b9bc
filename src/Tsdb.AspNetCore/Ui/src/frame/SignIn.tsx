import { useEffect } from "preact/hooks";
import { access, signIn } from "../api/status";
import { signInRequest } from "../api/token";
import icon from "../icon.svg";
import { result, run } from "../pages/query/model/runner";
import { isApplication } from "../state/host";
import { Button } from "../widgets/Button";
import { Form } from "../widgets/Form";
import { Notice } from "../widgets/Notice";

/** Returns to the page, without anything that was loaded with other credentials. */
function resume() {
  access.value = result.value = signInRequest.value = undefined;
  run();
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
      <Form action="Sign in" onSubmit={({ token, lasting }) => signIn(token, lasting !== undefined).then(resume)}>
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
