import { access, mayAdminister } from "../../api/status";
import { view } from "../../state/address";
import { Link } from "../../widgets/Button";
import { RunningQueries } from "../activity/RunningQueries";
import { Cluster } from "./Cluster";
import { Overview } from "./Overview";
import { OwnTenant } from "./OwnTenant";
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
  if (!access.value.wholeServer) return <OwnTenant allow={access.value.allow} />;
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
