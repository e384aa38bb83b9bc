import { view } from "../../state/url";
import { DashboardList } from "./DashboardList";
import { DashboardPage } from "./DashboardPage";

export function DashboardsPage() {
  const id = view.value.tab;
  return id ? <DashboardPage key={id} id={id} /> : <DashboardList />;
}
