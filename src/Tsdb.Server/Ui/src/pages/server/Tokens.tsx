import { useState } from "preact/hooks";
import { call, get, signInWith } from "../../api/client";
import { access, readAccess } from "../../api/status";
import { utc } from "../../state/address";
import { formatTime } from "../../text/time";
import { Button } from "../../widgets/Button";
import { Card, Snippet } from "../../widgets/Card";
import { Dialog } from "../../widgets/Dialog";
import { Field, Form } from "../../widgets/Form";
import { untilAnswered, useLoaded } from "../../widgets/hooks";
import { Notice, Problem } from "../../widgets/Notice";
import { Table } from "../../widgets/Table";

interface Token {
  name: string;
  allow: string;
  created: string;
  expires?: string;
  isExpired?: boolean;
  tenants?: string[];
}

interface Made {
  secret: string;
  withoutToken: string[];
}

const path = "admin/tokens";
const rights = ["read", "write", "admin"];
const timeText = (time: string) => formatTime(Date.parse(time), utc.value);

export function Tokens() {
  const { data: tokens, error, reload } = useLoaded((signal) => get<Token[]>(path, signal), [], untilAnswered);
  const [isMaking, setMaking] = useState(false);
  const [doomed, setDoomed] = useState<string>();
  const isOpenToAll = !access.value?.name && tokens?.length === 0;
  const revoke = async () => {
    await call("DELETE", path, { name: doomed });
    setDoomed(undefined);
    reload();
  };
  return (
    <Card
      title="Tokens"
      about="Who may read, write and administer."
      actions={
        <Button icon="plus" disabled={!tokens} onClick={() => setMaking(true)}>
          New token
        </Button>
      }
    >
      <Problem error={error} />
      {tokens?.length === 0 && <p class="empty muted">There are no tokens{isOpenToAll && ", so nobody is asked who they are"}.</p>}
      {tokens?.length ? (
        <Table
          label="Tokens"
          rows={tokens}
          keyOf={(token) => token.name}
          columns={[
            ["Name", (token) => <strong>{token.name}</strong>, "main"],
            ["Allows", (token) => token.allow.replaceAll(",", ", ")],
            ["Tenants", (token) => token.tenants?.join(", ") ?? (token.allow.includes("admin") ? "all" : "default")],
            ["Made", (token) => timeText(token.created)],
            ["Expires", (token) => (token.isExpired ? "has expired" : token.expires ? timeText(token.expires) : "never")],
            ["Actions", (token) => <Button onClick={() => setDoomed(token.name)}>Revoke</Button>, "actions"],
          ]}
        />
      ) : null}
      {isMaking && (
        <Dialog title="New token" onClose={() => setMaking(false)}>
          <NewToken isFirst={isOpenToAll} onMade={reload} />
        </Dialog>
      )}
      {doomed && (
        <Dialog title={`Revoke ${doomed}`} onClose={() => setDoomed(undefined)}>
          <Form action="Revoke" isDangerous onSubmit={revoke}>
            <p>Whoever uses this token is refused from then on.{doomed === access.value?.name && " You are using it yourself."}</p>
          </Form>
        </Dialog>
      )}
    </Card>
  );
}

function NewToken({ isFirst, onMade }: { isFirst: boolean; onMade: () => void }) {
  const [made, setMade] = useState<Made>();
  const make = async ({ name, allow, expires, tenant }: Record<string, string>) => {
    const answer = await call<Made>("POST", path, {
      name,
      allow: isFirst ? rights.join() : allow,
      expires: expires || undefined,
      tenant: tenant?.replaceAll(" ", "") || undefined,
    });
    setMade(answer);

    // Otherwise the browser would prompt for the secret before the user could copy it.
    if (isFirst) signInWith(answer.secret);
    onMade();
    await readAccess();
  };
  if (made) {
    return (
      <>
        <Snippet title="Its secret, which is shown only now" text={made.secret} />
        <p class="muted">When a browser asks, give it as the password, with any name.</p>
        {made.withoutToken.length > 0 && <Notice kind="warning">These came without a token, and need one now: {made.withoutToken.join("; ")}</Notice>}
      </>
    );
  }
  return (
    <Form action="Make the token" onSubmit={make}>
      <Field label="Name" name="name" required />
      {isFirst ? (
        <Notice kind="warning">The first token is yours, and allows everything. From then on every client needs one.</Notice>
      ) : (
        <>
          <fieldset class="row">
            <legend>Allows</legend>
            {rights.map((right) => (
              <label key={right} class="row">
                <input type="checkbox" name="allow" value={right} defaultChecked={right === "read"} />
                {right}
              </label>
            ))}
          </fieldset>
          <Field label="Tenants, with commas between, or * for all" name="tenant" placeholder="default; with admin, all" />
          <Field label="Expires after, such as 90d" name="expires" placeholder="never" />
        </>
      )}
    </Form>
  );
}
