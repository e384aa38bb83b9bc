import type { FunctionComponent } from "preact";
import { useRequest } from "./hooks";
import { ErrorNotice } from "./Notice";

/** Returns a component whose code is downloaded when it is first shown. */
export function lazy<Props extends object>(load: () => Promise<FunctionComponent<Props>>): FunctionComponent<Props> {
  return function Lazy(props) {
    const { data: Loaded, error } = useRequest(load, []);
    return Loaded ? <Loaded {...props} /> : <ErrorNotice error={error} />;
  };
}
