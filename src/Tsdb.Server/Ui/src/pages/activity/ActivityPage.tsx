import { access } from "../../api/status";
import { Load } from "./Load";
import { RunningQueries } from "./RunningQueries";

export const ActivityPage = () => (
  <>
    {access.value?.wholeServer && <Load />}
    <RunningQueries />
  </>
);
