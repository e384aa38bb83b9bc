// The lazily loaded part of the dashboards page.
import "../../styles/dashboards.css";
import "../../styles/dashboardEditing.css";
import "../../styles/gauges.css";

export { DashboardList } from "./DashboardList";
export { DashboardView } from "./DashboardView";
