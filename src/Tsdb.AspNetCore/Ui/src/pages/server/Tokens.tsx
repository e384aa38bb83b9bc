import { useState } from "preact/hooks";
import { call, getEnvelope, requestHeaders, send } from "../../api/client";
import { access, readAccess } from "../../api/status";
import { setToken } from "../../state/session";
import { utc } from "../../state/url";
import { formatDuration, parseDuration } from "../../text/duration";
import { formatTime } from "../../text/time";
import { Button } from "../../widgets/Button";
import { Card, Snippet } from "../../widgets/Card";
import { Dialog } from "../../widgets/Dialog";
import { Field, Form } from "../../widgets/Form";
import { retryUntilSuccess, useRequest } from "../../widgets/hooks";
import { ErrorNotice, Notice } from "../../widgets/Notice";
import { Table } from "../../widgets/Table";

interface Scope {
  databases: string[];
  /** Such as `site=a`. */
  labels: string[];
}

interface Token {
  name: string;
  allow: string;
  created: string;
  expires?: string;
  isExpired?: boolean;
  tenants?: string[];
  scope?: Scope;
  lastUsed?: string;
}

interface CreatedToken {
  secret: string;
  withoutToken: string[];
}

const path = "admin/tokens";
const permissions = ["read", "ingest", "write", "admin", "rules"];
const timeText = (time: string) => formatTime(Date.parse(time), utc.value);
const scopeText = ({ databases, labels }: Scope) => [...databases.map((name) => `db=${name}`), ...labels].join(", ");
const itemsOf = (list: string) => (list ? list.split(",").map((item) => item.trim()) : []);

export function Tokens() {
  const { data: response, error, reload } = useRequest((signal) => getEnvelope<Token[]>(path, signal), [], retryUntilSuccess);
  const tokens = response?.data;
  const [dialog, setDialog] = useState<"form" | "secret">();
  const [tokenToRevoke, setTokenToRevoke] = useState<string>();
  const isAuthDisabled = !access.value?.name && tokens?.length === 0;
  const showSecret = () => {
    setDialog("secret");
    reload();
  };
  const revoke = async () => {
    await call("DELETE", path, { name: tokenToRevoke });
    setTokenToRevoke(undefined);
    reload();
  };
  return (
    <Card
      title="Access tokens"
      description="Tokens authenticate clients and grant permissions, for all data or only for some databases and labels."
      actions={
        <Button icon="plus" disabled={!tokens} onClick={() => setDialog("form")}>
          New token
        </Button>
      }
    >
      <ErrorNotice error={error} />
      {response?.warnings?.map((warning) => (
        <Notice key={warning} kind="warning">
          {warning}
        </Notice>
      ))}
      {tokens?.length === 0 && <p class="empty muted">No tokens.{isAuthDisabled && " Authentication is disabled."}</p>}
      {tokens?.length ? (
        <Table
          label="Tokens"
          rows={tokens}
          keyOf={(token) => token.name}
          columns={[
            ["Name", (token) => <strong>{token.name}</strong>, "main"],
            ["Permissions", (token) => token.allow.replaceAll(",", ", ")],
            ["Tenants", (token) => token.tenants?.join(", ") ?? (token.allow.includes("admin") ? "all" : "default")],
            ["Scope", (token) => (token.scope ? scopeText(token.scope) : "All data")],
            ["Created", (token) => timeText(token.created)],
            ["Expires", (token) => (token.isExpired ? "Expired" : token.expires ? timeText(token.expires) : "Never")],
            ["Last used", (token) => (token.lastUsed ? timeText(token.lastUsed) : "–")],
            ["Actions", (token) => <Button onClick={() => setTokenToRevoke(token.name)}>Revoke</Button>, "actions"],
          ]}
        />
      ) : null}
      {dialog && (
        <Dialog
          title="New token"
          question={dialog === "secret" ? "Have you copied the secret? It is not shown again." : undefined}
          onClose={() => setDialog(undefined)}
        >
          <NewToken isFirst={isAuthDisabled} onCreated={showSecret} />
        </Dialog>
      )}
      {tokenToRevoke && (
        <Dialog title={`Revoke ${tokenToRevoke}`} onClose={() => setTokenToRevoke(undefined)}>
          <Form action="Revoke" isDangerous onSubmit={revoke}>
            <p>Requests that use this token will be rejected.{tokenToRevoke === access.value?.name && " You are signed in with this token."}</p>
          </Form>
        </Dialog>
      )}
    </Card>
  );
}

async function createFirstToken(name: string, bootstrapSecret: string): Promise<CreatedToken> {
  const headers = requestHeaders(undefined);
  headers.set("X-Tsdb-Bootstrap-Secret", encodeURIComponent(bootstrapSecret)); // a header cannot hold all that a user may paste
  const response = await send("POST", `api/v1/${path}`, { name, allow: "read,write,admin,rules" }, undefined, undefined, headers);
  return (await response.json()).data;
}

/** The server would take a number as seconds, and create a mistyped tenant. */
async function createToken({ name = "", allow, expires, tenant = "", databases, labels }: Record<string, string>): Promise<CreatedToken> {
  if (!allow) throw new Error("Select at least one permission.");
  const lifetime = /[a-z]/i.test(expires) ? parseDuration(expires) : undefined;
  if (expires && !lifetime) throw new Error("Enter the expiry with a unit, such as 90d or 12h.");

  await readAccess();
  const tenants = tenant.split(/[\s,]+/).filter(Boolean);
  const unknown = tenants.find((one) => one !== "*" && !access.value?.tenants.includes(one));
  if (unknown) throw new Error(`The tenant "${unknown}" does not exist. Check its name, or create it under Tenants.`);
  const scope = { db: itemsOf(databases), label: itemsOf(labels) };
  const parameters = { name, allow, expires: lifetime && formatDuration(lifetime), tenant: tenant ? tenants.join() : undefined, ...scope };
  return call<CreatedToken>("POST", path, parameters);
}

function NewToken({ isFirst, onCreated }: { isFirst: boolean; onCreated: () => void }) {
  const [newToken, setNewToken] = useState<CreatedToken>();
  const create = async (fields: Record<string, string>) => {
    const response = await (isFirst ? createFirstToken(fields.name, fields.bootstrapSecret) : createToken(fields));
    setNewToken(response);

    // Otherwise the sign-in form would replace the secret before the user could copy it.
    if (isFirst) setToken(response.secret);
    onCreated();
    await readAccess();
  };
  if (newToken) {
    const lockedOut = newToken.withoutToken.filter((client) => !client.startsWith(`${navigator.userAgent} at `));
    return (
      <>
        <Snippet title="Token secret. Copy it now: it will not be shown again." text={newToken.secret} />
        <p class="muted">To use it in a browser, enter it in the sign-in form.</p>
        {lockedOut.length > 0 && <Notice kind="warning">These clients connected without a token and now need one: {lockedOut.join("; ")}</Notice>}
      </>
    );
  }
  return (
    <Form action="Create token" onSubmit={create}>
      <Field label="Name" name="name" required />
      {isFirst ? (
        <>
          <Field label="Bootstrap secret" name="bootstrapSecret" placeholder="tsdb_bootstrap_…" required />
          <Snippet
            title="The secret is in this file on the server. Read it as root or as the server's user."
            text={access.value?.bootstrapSecretFile ?? "BOOTSTRAP_SECRET in the data directory"}
          />
          <Notice kind="warning">The first token is your admin token and has all permissions. Creating it enables authentication for all clients.</Notice>
        </>
      ) : (
        <>
          <fieldset class="row wrapping">
            <legend>Permissions</legend>
            {permissions.map((permission) => (
              <label key={permission} class="row">
                <input type="checkbox" name="allow" value={permission} defaultChecked={permission === "read"} />
                {permission}
              </label>
            ))}
          </fieldset>
          <Field label="Tenants (comma-separated, or * for all)" name="tenant" placeholder="default (all tenants for admin tokens)" />
          <Field label="Only these databases (comma-separated)" name="databases" placeholder="all databases" />
          <Field label="Only series with these labels (e.g. site=a, comma-separated)" name="labels" placeholder="all series" />
          <Field label="Expires in (e.g. 90d)" name="expires" placeholder="never" />
        </>
      )}
    </Form>
  );
}
