import { ActivityPage } from "../pages/activity/ActivityPage";
import { CardinalityPage } from "../pages/cardinality/CardinalityPage";
import { ConnectPage } from "../pages/connect/ConnectPage";
import { DashboardsPage } from "../pages/dashboards/DashboardsPage";
import { AlertsPage } from "../pages/monitoring/AlertsPage";
import { RulesPage } from "../pages/monitoring/RulesPage";
import { TargetsPage } from "../pages/monitoring/TargetsPage";
import { QueryPage } from "../pages/query/QueryPage";
import { ServerPage } from "../pages/server/ServerPage";
import { UploadPage } from "../pages/upload/UploadPage";

export const routes = {
  query: { title: "Query", Page: QueryPage },
  dashboards: { title: "Dashboards", Page: DashboardsPage },
  alerts: { title: "Alerts", Page: AlertsPage },
  rules: { title: "Rules", Page: RulesPage },
  targets: { title: "Targets", Page: TargetsPage },
  cardinality: { title: "Cardinality", Page: CardinalityPage },
  activity: { title: "Activity", Page: ActivityPage },
  connect: { title: "Connect", Page: ConnectPage },
  upload: { title: "Upload", Page: UploadPage },
  server: { title: "Server", Page: ServerPage },
};
