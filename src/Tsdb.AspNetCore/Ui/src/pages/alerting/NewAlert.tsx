import type { ChartSource } from "../../alerts/charts";
import { canChangeRules, hasRulerApi } from "../../api/ruler";
import { useRequest } from "../../widgets/hooks";
import { AlertEditor } from "./AlertEditor";
import { Loading } from "./Loading";
import { RulerOff } from "./RulerOff";

/** Shows the editor, if the server and the user can store a rule. */
export function NewAlert({ chart }: { chart: ChartSource }) {
  const { data: isEnabled, error } = useRequest(hasRulerApi, []);
  if (isEnabled === undefined) return <Loading error={error} />;
  if (!isEnabled) return <RulerOff />;
  if (!canChangeRules())
    return (
      <p>
        Creating an alert needs the permission <code>rules</code>. Sign in with a token that has it.
      </p>
    );
  return <AlertEditor chart={chart} />;
}
