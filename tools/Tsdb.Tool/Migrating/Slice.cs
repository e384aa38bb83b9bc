namespace Tsdb.Tool.Migrating;

/// <summary>The unit of copying, resuming and comparing: the points of one measurement in a time range that crosses no bound of a shard.</summary>
/// <param name="Policy">The retention policy.</param>
/// <param name="Measurement">The measurement.</param>
/// <param name="Fields">Each field with the types that it has in any shard.</param>
/// <param name="MinTimeNs">The start.</param>
/// <param name="MaxTimeNs">The end, inclusive.</param>
internal sealed record Slice(Policy Policy, string Measurement, ILookup<string, string> Fields, long MinTimeNs, long MaxTimeNs)
{
    private const int CountsPerStatement = 100; // keeps a statement within the server's limit on length

    public string Path => $"{Policy.Path}.{QueryClient.Quote(Measurement)}";

    public string From => $"FROM {Path} WHERE time >= {MinTimeNs} AND time <= {MaxTimeNs}";

    /// <summary>Reads the points from InfluxDB. If a value comes twice, the later one is exact.</summary>
    public async Task ReadAsync(QueryClient source, Func<SeriesHeader, object?[], ValueTask> onRow, CancellationToken cancellationToken)
    {
        await source.StreamAsync($"SELECT *::field {From} GROUP BY *", onRow, cancellationToken);

        // Shards overlap after a change of their duration. If a field's types differ there, the wildcard has rounded or omitted values.
        foreach (IGrouping<string, string> types in Fields.Where(types => types.Count() > 1))
        {
            foreach (string type in types.Intersect(["integer", "string", "boolean"]))
            {
                await source.StreamAsync($"SELECT {QueryClient.Quote(types.Key)}::{type} {From} GROUP BY *", SkipCastFloat, cancellationToken);
            }
        }

        // The cast also returns floats, truncated. Only an integer that no float equals cannot be one of those.
        ValueTask SkipCastFloat(SeriesHeader series, object?[] row) =>
            row[1] is long value && (long)(double)value == value ? ValueTask.CompletedTask : onRow(series, row);
    }

    /// <summary>Counts the values of each field in InfluxDB, where a cast to float also reads integers.</summary>
    public Task<long[]> CountInSourceAsync(QueryClient source, CancellationToken cancellationToken) =>
        CountAsync(source, ["float", "integer", "unsigned"], cancellationToken);

    /// <summary>Counts the values of each field in this server, where Booleans that are mixed with numbers read as floats too.</summary>
    public Task<long[]> CountInTargetAsync(QueryClient target, CancellationToken cancellationToken) =>
        CountAsync(target, ["float", "integer", "unsigned", "boolean"], cancellationToken);

    // Without casts, the values of all types but one would be missing from the counts of both sides.
    private async Task<long[]> CountAsync(QueryClient server, string[] numbers, CancellationToken cancellationToken)
    {
        long[] counts = new long[Fields.Count];
        IEnumerable<(int Field, string Text)> calls = Fields.SelectMany((types, index) =>
            (types.Intersect(numbers).Count() > 1 ? types.Except(numbers).Append("float") : types.Distinct())
                .Select(type => (index, $"count({QueryClient.Quote(types.Key)}::{type})")));
        foreach ((int Field, string Text)[] batch in calls.Chunk(CountsPerStatement))
        {
            foreach ((_, object?[] row) in await server.QueryAsync($"SELECT {string.Join(',', batch.Select(call => call.Text))} {From}", cancellationToken))
            {
                for (int i = 0; i < batch.Length; i++)
                {
                    counts[batch[i].Field] += row[i + 1] as long? ?? 0;
                }
            }
        }

        return counts;
    }
}
