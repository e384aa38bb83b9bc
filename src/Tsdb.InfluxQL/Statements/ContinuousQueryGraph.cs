using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Finds the dependencies between continuous queries. They change with the default policies, so they are not stored.</summary>
internal static class ContinuousQueryGraph
{
    /// <summary>Sets the inputs, neighbors and rank of each query. The queries of a cycle keep the given order.</summary>
    /// <remarks>The edges join places, not queries, since any number of those may share a measurement.</remarks>
    public static void Link(IReadOnlyList<ContinuousQueryJob> jobs, PolicyReader policies)
    {
        Dictionary<(string?, string?, string?, string?), Place> places = [];
        Dictionary<ContinuousQueryJob, Place[]> sources = [];
        Dictionary<ContinuousQueryJob, Place[]> targets = [];
        foreach (ContinuousQueryJob job in jobs)
        {
            CreateContinuousQueryStatement statement = job.Query.Statement;
            sources[job] = Shared(Locate(SourcesOf(statement.Query), statement.Database, policies));
            targets[job] = Shared(Locate(TargetsOf(statement.Query), statement.Database, policies));
            Array.ForEach(targets[job], place => place.WrittenBy.Add(job));
        }

        Place[] patterns = [.. places.Values.Where(place => place.Source.Name is null)];
        foreach (Place place in places.Values)
        {
            place.Overlapping = place.Source.Name is null ? [.. places.Values.Where(place.Overlaps)] : [place, .. patterns.Where(place.Overlaps)];
        }

        // A query has more ancestors than any of its inputs, unless both are in one cycle.
        Dictionary<ContinuousQueryJob, int> counts = [];
        foreach (IGrouping<string, ContinuousQueryJob> alike in jobs.GroupBy(job => string.Join(',', sources[job].Select(place => place.Number))))
        {
            HashSet<ContinuousQueryJob> ancestors = AncestorsOf(sources[alike.First()], sources);
            alike.ToList().ForEach(job => counts[job] = ancestors.Count + (ancestors.Contains(job) ? 0 : 1));
        }

        foreach ((int rank, ContinuousQueryJob job) in jobs.OrderBy(job => counts[job]).Index())
        {
            job.Rank = rank;
            job.Inputs = [.. Around(sources[job]).Select(place => place.Writers)];
            job.Neighbors = [.. Around(targets[job]).SelectMany(place => (ContinuousQuerySet[])[place.Readers, place.Writers])];
            job.Sets = [.. sources[job].Select(place => place.Readers), .. targets[job].Select(place => place.Writers)];
            job.UpdateSets();
        }

        Place[] Shared(Place[] found) => [.. found.Select(place => places.GetValueOrDefault(place.Key) ?? Add(place)).Distinct()];

        Place Add(Place place)
        {
            place.Number = places.Count;
            return places[place.Key] = place;
        }
    }

    private static IEnumerable<Place> Around(Place[] places) => places.SelectMany(place => place.Overlapping).Distinct();

    private static HashSet<ContinuousQueryJob> AncestorsOf(Place[] read, Dictionary<ContinuousQueryJob, Place[]> sources)
    {
        HashSet<ContinuousQueryJob> found = [];
        HashSet<Place> visited = [];
        for (var pending = new Stack<Place>(read); pending.TryPop(out Place? next);)
        {
            foreach (ContinuousQueryJob input in next.Overlapping.Where(visited.Add).SelectMany(place => place.WrittenBy).Where(found.Add))
            {
                Array.ForEach(sources[input], pending.Push);
            }
        }

        return found;
    }

    private static IEnumerable<MeasurementSource> SourcesOf(SelectStatement select) =>
        select.Sources.SelectMany(source => source is SubquerySource subquery ? SourcesOf(subquery.Statement) : [(MeasurementSource)source]);

    private static IEnumerable<MeasurementSource> TargetsOf(SelectStatement select) => select.Target is { Name: null } target
        ? SourcesOf(select).Select(source => target with { Name = source.Name, Pattern = source.Pattern })
        : [select.Target!];

    private static Place[] Locate(IEnumerable<MeasurementSource> sources, string database, PolicyReader policies)
    {
        try
        {
            return
            [
                .. from source in sources
                   from scope in policies.InPolicy(source.Database ?? database, source.Policy)
                   select new Place(scope.Database, scope.Policy, source),
            ];
        }
        catch (StatementException)
        {
            return []; // the query's run reports what is missing
        }
    }

    private sealed class Place(string? database, string? policy, MeasurementSource source)
    {
        public MeasurementSource Source { get; } = source;

        public (string? Database, string? Policy, string? Name, string? Pattern) Key { get; } =
            (database, policy, source.Name, source.Pattern?.Pattern.Text);

        public int Number { get; set; }

        /// <summary>The places that may share a measurement with it, including itself.</summary>
        public Place[] Overlapping { get; set; } = [];

        public List<ContinuousQueryJob> WrittenBy { get; } = [];

        public ContinuousQuerySet Readers => field ??= new();

        public ContinuousQuerySet Writers => field ??= new();

        // Two patterns may both match a measurement that does not exist yet.
        public bool Overlaps(Place other) => Key.Database == other.Key.Database && Key.Policy == other.Key.Policy
            && (Source.Name is { } name ? other.Includes(name) : other.Source.Name is null || Includes(other.Source.Name));

        private bool Includes(string name) => Source.Pattern?.IsMatch(name) ?? Source.Name == name;
    }
}
