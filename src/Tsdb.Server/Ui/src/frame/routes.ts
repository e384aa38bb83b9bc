import { ActivityPage } from "../pages/activity/ActivityPage";
import { ConnectPage } from "../pages/connect/ConnectPage";
import { QueryPage } from "../pages/query/QueryPage";
import { ServerPage } from "../pages/server/ServerPage";
import { StoragePage } from "../pages/storage/StoragePage";

export const routes = {
  query: { title: "Query", Page: QueryPage },
  storage: { title: "Storage", Page: StoragePage },
  activity: { title: "Activity", Page: ActivityPage },
  connect: { title: "Connect", Page: ConnectPage },
  server: { title: "Server", Page: ServerPage },
};
