import { access } from "../../api/status";
import { ActiveQueries } from "./ActiveQueries";
import { Load } from "./Load";

export const ActivityPage = () => (
  <>
    {access.value?.wholeServer && <Load />}
    <ActiveQueries />
  </>
);
