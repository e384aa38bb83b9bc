import { labelValues } from "../../api/catalog";
import { matcherText } from "../../promql/labels";
import { navigate } from "../../state/url";
import { Button } from "../../widgets/Button";
import { Field } from "../../widgets/Form";
import { useRequest } from "../../widgets/hooks";
import { dateOf, isDate } from "./days";

const maxJobs = 1000;
const selectorOf = (job: string) => `{${matcherText("job", "=", job)}}`;

/** Chooses the series and the day to count. */
export function Scope({ match, date }: { match: string; date: string }) {
  const { data: jobs = [] } = useRequest((signal) => labelValues("job", { limit: maxJobs }, signal), []);
  const today = dateOf(Date.now());

  // The first choice of series starts with today, so that it is compared with yesterday.
  const choose = (chosen: string) => navigate({ match: chosen, tab: date || (chosen && !match ? today : "") });
  const submit = (event: Event) => {
    event.preventDefault();
    choose(String(new FormData(event.target as HTMLFormElement).get("selector")).trim());
  };

  // A year that is being typed, such as 0020, is not a choice yet.
  const chooseDay = (text: string) => isDate(text) && navigate({ tab: text });
  return (
    <div class="row wrapping cardinality-scope">
      {jobs.length > 0 && (
        <label class="field">
          Job
          <select aria-label="Job" value={jobs.some((job) => selectorOf(job) === match) ? match : ""} onChange={(event) => choose(event.currentTarget.value)}>
            <option value="">Any</option>
            {jobs.map((job) => (
              <option key={job} value={selectorOf(job)}>
                {job}
              </option>
            ))}
          </select>
        </label>
      )}
      <form class="row" autocomplete="off" onSubmit={submit}>
        <div class="grow">
          <Field key={match} label="Selector" name="selector" defaultValue={match} placeholder='{namespace="shop"}' />
        </div>
        <button type="submit">Count</button>
      </form>
      <label class="field">
        Day (UTC)
        <input type="date" value={date} onChange={(event) => chooseDay(event.currentTarget.value)} />
      </label>
      <Button disabled={date === today} onClick={() => navigate({ tab: today })}>
        Today
      </Button>
      {date && <Button onClick={() => navigate({ tab: "" })}>{match ? "All time" : "Head series"}</Button>}
    </div>
  );
}
