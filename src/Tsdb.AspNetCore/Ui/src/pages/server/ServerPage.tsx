import { access, isAdmin } from "../../api/status";
import { view } from "../../state/url";
import { Link } from "../../widgets/Button";
import { Cluster } from "./Cluster";
import { Overview } from "./Overview";
import { OwnTenant } from "./OwnTenant";
import { Settings } from "./Settings";
import { Tenants } from "./Tenants";
import { Tokens } from "./Tokens";

const tabs = [
  { tab: "", title: "Overview", Content: Overview },
  { tab: "settings", title: "Settings", Content: Settings },
  { tab: "tokens", title: "Tokens", Content: Tokens, needsAdmin: true },
  { tab: "tenants", title: "Tenants", Content: Tenants, needsAdmin: true },
  { tab: "cluster", title: "Cluster", Content: Cluster },
];

export function ServerPage() {
  if (!access.value) return null;
  if (!access.value.wholeServer) return <OwnTenant allow={access.value.allow} />;
  const available = tabs.filter((entry) => !entry.needsAdmin || isAdmin());
  const selected = available.find((entry) => entry.tab === view.value.tab) ?? available[0];
  return (
    <>
      <nav class="tabs ruled" aria-label="Server">
        {available.map(({ tab, title }) => (
          <Link key={tab} to={{ tab }} isCurrent={tab === selected.tab}>
            {title}
          </Link>
        ))}
      </nav>
      <selected.Content />
    </>
  );
}
