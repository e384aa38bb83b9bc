using Tsdb.InfluxQL.Syntax.Tree;
using Tsdb.Tables.Schema;
using Tsdb.Tables.Values;

namespace Tsdb.InfluxQL.Statements;

/// <summary>Finds the dependencies between continuous queries. They change with the default policies, so they are not stored.</summary>
internal static class ContinuousQueryGraph
{
    /// <summary>Sets the inputs, neighbors and rank of each query. The queries of a cycle keep the given order.</summary>
    public static void Link(IReadOnlyList<ContinuousQueryJob> jobs, PolicyReader policies)
    {
        (ContinuousQueryJob Job, Place[] Reads, Place[] Writes)[] nodes =
        [
            .. from job in jobs
               let statement = job.Query.Statement
               select (job, Locate(SourcesOf(statement.Query), statement.Database, policies), Locate(TargetsOf(statement.Query), statement.Database, policies)),
        ];
        foreach ((ContinuousQueryJob job, Place[] reads, Place[] writes) in nodes)
        {
            job.Inputs = [.. from other in nodes where Overlap(reads, other.Writes) select other.Job];
            job.Neighbors = [.. job.Inputs.Union(
                from other in nodes where other.Job != job && (Overlap(writes, other.Reads) || Overlap(writes, other.Writes)) select other.Job)];
        }

        // A query has more ancestors than any of its inputs, unless both are in one cycle.
        foreach ((int rank, ContinuousQueryJob job) in jobs.OrderBy(CountAncestors).Index())
        {
            job.Rank = rank;
        }
    }

    private static int CountAncestors(ContinuousQueryJob job)
    {
        HashSet<ContinuousQueryJob> found = [job];
        for (var pending = new Stack<ContinuousQueryJob>(found); pending.TryPop(out ContinuousQueryJob? next);)
        {
            foreach (ContinuousQueryJob input in next.Inputs.Where(found.Add))
            {
                pending.Push(input);
            }
        }

        return found.Count;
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

    private static bool Overlap(Place[] left, Place[] right) => left.Any(place => right.Any(place.Overlaps));

    private sealed record Place(string? Database, string? Policy, MeasurementSource Source)
    {
        // Two patterns may both match a measurement that does not exist yet.
        public bool Overlaps(Place other) => Database == other.Database && Policy == other.Policy
            && (Source.Name is { } name ? other.Includes(name) : other.Source.Name is null || Includes(other.Source.Name));

        private bool Includes(string name) => Source.Pattern?.IsMatch(name) ?? Source.Name == name;
    }
}
