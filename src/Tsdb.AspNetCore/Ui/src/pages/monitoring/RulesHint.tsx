import { hasRulerApi } from "../../api/ruler";
import { useRequest } from "../../widgets/hooks";
import { RulerOff } from "../alerting/RulerOff";

/** Tells how to get the first rule. */
export function RulesHint() {
  const { data: isEnabled } = useRequest(hasRulerApi, []);
  if (isEnabled === undefined) return null;
  return isEnabled ? <p>To create an alert, graph a series and select the bell above the chart.</p> : <RulerOff />;
}
