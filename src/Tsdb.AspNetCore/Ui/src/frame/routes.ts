import { ActivityPage } from "../pages/activity/ActivityPage";
import { ConnectPage } from "../pages/connect/ConnectPage";
import { AlertsPage } from "../pages/monitoring/AlertsPage";
import { RulesPage } from "../pages/monitoring/RulesPage";
import { TargetsPage } from "../pages/monitoring/TargetsPage";
import { QueryPage } from "../pages/query/QueryPage";
import { ServerPage } from "../pages/server/ServerPage";
import { StoragePage } from "../pages/storage/StoragePage";

export const routes = {
  query: { title: "Query", Page: QueryPage },
  alerts: { title: "Alerts", Page: AlertsPage },
  rules: { title: "Rules", Page: RulesPage },
  targets: { title: "Targets", Page: TargetsPage },
  storage: { title: "Storage", Page: StoragePage },
  activity: { title: "Activity", Page: ActivityPage },
  connect: { title: "Connect", Page: ConnectPage },
  server: { title: "Server", Page: ServerPage },
};
