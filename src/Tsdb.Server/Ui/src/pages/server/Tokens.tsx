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
      title="Access tokens"
      about="Tokens authenticate clients and grant read, write or admin permissions."
      actions={
        <Button icon="plus" disabled={!tokens} onClick={() => setMaking(true)}>
          New token
        </Button>
      }
    >
      <Problem error={error} />
      {tokens?.length === 0 && <p class="empty muted">No tokens.{isOpenToAll && " Authentication is disabled."}</p>}
      {tokens?.length ? (
        <Table
          label="Tokens"
          rows={tokens}
          keyOf={(token) => token.name}
          columns={[
            ["Name", (token) => <strong>{token.name}</strong>, "main"],
            ["Permissions", (token) => token.allow.replaceAll(",", ", ")],
            ["Tenants", (token) => token.tenants?.join(", ") ?? (token.allow.includes("admin") ? "all" : "default")],
            ["Created", (token) => timeText(token.created)],
            ["Expires", (token) => (token.isExpired ? "Expired" : token.expires ? timeText(token.expires) : "Never")],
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
            <p>Requests that use this token will be rejected.{doomed === access.value?.name && " You are signed in with this token."}</p>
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
        <Snippet title="Token secret. Copy it now: it will not be shown again." text={made.secret} />
        <p class="muted">To sign in from a browser, enter it as the password with any username.</p>
        {made.withoutToken.length > 0 && <Notice kind="warning">These clients connected without a token and now need one: {made.withoutToken.join("; ")}</Notice>}
      </>
    );
  }
  return (
    <Form action="Create token" onSubmit={make}>
      <Field label="Name" name="name" required />
      {isFirst ? (
        <Notice kind="warning">The first token is your admin token and has all permissions. Creating it enables authentication for all clients.</Notice>
      ) : (
        <>
          <fieldset class="row">
            <legend>Permissions</legend>
            {rights.map((right) => (
              <label key={right} class="row">
                <input type="checkbox" name="allow" value={right} defaultChecked={right === "read"} />
                {right}
              </label>
            ))}
          </fieldset>
          <Field label="Tenants (comma-separated, or * for all)" name="tenant" placeholder="default (all tenants for admin tokens)" />
          <Field label="Expires in (e.g. 90d)" name="expires" placeholder="never" />
        </>
      )}
    </Form>
  );
}
