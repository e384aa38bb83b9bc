// The lazily loaded part of the dashboards page.
import "../../styles/dashboards.css";

export { DashboardList } from "./DashboardList";
export { DashboardView } from "./DashboardView";
