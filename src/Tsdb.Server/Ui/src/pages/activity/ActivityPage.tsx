import { access } from "../../api/status";
import { Load } from "./Load";
import { ActiveQueries } from "./ActiveQueries";

export const ActivityPage = () => (
  <>
    {access.value?.wholeServer && <Load />}
    <ActiveQueries />
  </>
);
