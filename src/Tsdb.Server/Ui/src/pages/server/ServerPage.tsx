import { access, mayAdminister } from "../../api/status";
import { view } from "../../state/address";
import { Link } from "../../widgets/Button";
import { Card, Facts } from "../../widgets/Card";
import { RunningQueries } from "../activity/RunningQueries";
import { Cluster } from "./Cluster";
import { Overview } from "./Overview";
import { Settings } from "./Settings";
import { Tenants } from "./Tenants";
import { Tokens } from "./Tokens";

const parts = [
  { tab: "", title: "Overview", Part: Overview },
  { tab: "queries", title: "Queries", Part: RunningQueries },
  { tab: "settings", title: "Settings", Part: Settings },
  { tab: "tokens", title: "Tokens", Part: Tokens, needsAdmin: true },
  { tab: "tenants", title: "Tenants", Part: Tenants, needsAdmin: true },
  { tab: "cluster", title: "Cluster", Part: Cluster },
];

export function ServerPage() {
  if (!access.value) return null;
  const { name, allow, tenants, wholeServer } = access.value;
  if (!wholeServer) {
    return (
      <Card title="Your access" about="It is bound to tenants, so what tells of the whole server is not shown.">
        <Facts of={{ Name: name ?? undefined, Allowed: allow.replaceAll(",", ", "), Tenants: tenants.join(", ") }} />
      </Card>
    );
  }
  const offered = parts.filter((part) => !part.needsAdmin || mayAdminister());
  const chosen = offered.find((part) => part.tab === view.value.tab) ?? offered[0];
  return (
    <>
      <nav class="tabs ruled" aria-label="Server">
        {offered.map(({ tab, title }) => (
          <Link key={tab} to={{ tab }} isCurrent={tab === chosen.tab}>
            {title}
          </Link>
        ))}
      </nav>
      <chosen.Part />
    </>
  );
}
