using System.Globalization;
using System.Net;
using Tsdb.Model.Time;

namespace Tsdb.Tool.Migrating;

/// <summary>Finds what InfluxDB holds at the time of each call, and divides it into slices.</summary>
internal sealed class SourceSurvey(QueryClient source, MigrationOptions options, MigrationLog log)
{
    private const long FirstTimeNs = long.MinValue + 2, EndTimeNs = long.MaxValue; // InfluxDB's range; the end is exclusive
    private const long MaxSliceValues = 1_000_000; // seconds of work, which an interruption loses
    private const long HourNs = 3600 * Timestamps.NsPerSecond;
    private const long MinSliceNs = HourNs; // for each slice, InfluxDB decodes at least one block of every series
    private const int Parts = 8; // fixed, so that a resumed run finds the same bounds in a source that has grown

    /// <summary>Checks the permissions, and returns the databases to copy.</summary>
    public async Task<string[]> ListDatabasesAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (await ListShardBoundsAsync(cancellationToken) is null)
            {
                log.Warn("InfluxDB 2 reports neither the retention periods of its buckets nor its tasks in InfluxQL, so those are not copied.");
            }
        }
        catch (HttpRequestException denied) when (denied.StatusCode is HttpStatusCode.Unauthorized or HttpStatusCode.Forbidden)
        {
            throw new HttpRequestException($"{denied.Message}. Specify an admin user of InfluxDB with --username and --password.", denied);
        }

        string[] all = [.. (await source.QueryAsync("SHOW DATABASES", cancellationToken)).Select(row => $"{row.Values[0]}")];
        return options.Databases.Except(all).FirstOrDefault() is { } missing
            ? throw new FormatException($"The source has no database \"{missing}\".")
            : [.. options.Databases.Length > 0 ? all.Intersect(options.Databases) : all.Where(name => name != "_internal")];
    }

    /// <summary>Calls <paramref name="visit"/> concurrently for each slice that has values, with their number per field.</summary>
    public async Task VisitAsync(IEnumerable<string> databases, Func<Slice, long[], CancellationToken, Task> visit, CancellationToken cancellationToken)
    {
        (long startNs, long endNs) = (ToNs(options.Since ?? DateTimeOffset.MinValue), ToNs(options.Until ?? DateTimeOffset.MaxValue));
        ILookup<(string, string), long>? shardBounds = await ListShardBoundsAsync(cancellationToken);
        var parallel = new ParallelOptions { MaxDegreeOfParallelism = options.Connections, CancellationToken = cancellationToken };
        foreach (string database in databases)
        {
            foreach (Policy policy in await Policy.ListAsync(source, database, cancellationToken))
            {
                // A field has one type in a shard. A query across shards rounds or omits the values of the other types.
                long[] bounds = [.. (shardBounds?[(database, policy.Name)] ?? []).Where(ns => ns > startNs && ns < endNs).Union([startNs, endNs]).Order()];
                Slice[] measurements = await ListMeasurementsAsync(policy, cancellationToken);
                IEnumerable<Slice> slices = from range in bounds.Zip(bounds.Skip(1))
                                            from measurement in measurements
                                            select measurement with { MinTimeNs = range.First, MaxTimeNs = range.Second - 1 };
                await Parallel.ForEachAsync(slices, parallel, (slice, token) => shardBounds is null && slice.Fields.Any(types => types.Count() > 1)
                    ? DivideIntoHoursAsync(slice, visit, token)
                    : DivideAsync(slice, visit, token));
            }
        }
    }

    private static long ToNs(DateTimeOffset time) =>
        (long)Int128.Clamp((Int128)(time - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick, FirstTimeNs, EndTimeNs);

    private async ValueTask DivideAsync(Slice slice, Func<Slice, long[], CancellationToken, Task> visit, CancellationToken cancellationToken)
    {
        long[] counts = await slice.CountInSourceAsync(source, cancellationToken);
        long partNs = (long)(((Int128)slice.MaxTimeNs + 1 - slice.MinTimeNs) / Parts);
        if (counts.Sum() > MaxSliceValues && partNs >= MinSliceNs)
        {
            for (long part = 1, startNs = slice.MinTimeNs; part <= Parts; part++, startNs += partNs)
            {
                long lastNs = part < Parts ? startNs + partNs - 1 : slice.MaxTimeNs;
                await DivideAsync(slice with { MinTimeNs = startNs, MaxTimeNs = lastNs }, visit, cancellationToken);
            }
        }
        else if (counts.Sum() > 0)
        {
            await visit(slice, counts, cancellationToken);
        }
    }

    // Where the shards are unknown, any full hour may be a bound.
    private async ValueTask DivideIntoHoursAsync(Slice slice, Func<Slice, long[], CancellationToken, Task> visit, CancellationToken cancellationToken)
    {
        Int128 length = (Int128)slice.MaxTimeNs - slice.MinTimeNs;
        long[] starts =
        [
            .. from part in Enumerable.Range(1, Parts)
               let timeNs = slice.MinTimeNs + (length * part / Parts)
               let hourNs = timeNs - (((timeNs % HourNs) + HourNs) % HourNs)
               where hourNs > slice.MinTimeNs
               group part by (long)hourNs into hour
               select hour.Key,
        ];
        if (starts is [])
        {
            await DivideAsync(slice, visit, cancellationToken);
        }
        else if ((await slice.CountInSourceAsync(source, cancellationToken)).Sum() > 0)
        {
            foreach ((long startNs, long endNs) in starts.Prepend(slice.MinTimeNs).Zip(starts.Append(slice.MaxTimeNs + 1)))
            {
                await DivideIntoHoursAsync(slice with { MinTimeNs = startNs, MaxTimeNs = endNs - 1 }, visit, cancellationToken);
            }
        }
    }

    // Returns null for InfluxDB 2. The columns are id, database, retention_policy, start_time and end_time.
    private async Task<ILookup<(string, string), long>?> ListShardBoundsAsync(CancellationToken cancellationToken) =>
        (await source.QueryIfImplementedAsync("SHOW SHARD GROUPS", cancellationToken))
            ?.SelectMany(row => row.Values[3..5], (row, time) => (Policy: ($"{row.Values[1]}", $"{row.Values[2]}"), Time: $"{time}"))
            .ToLookup(bound => bound.Policy, bound => ToNs(DateTimeOffset.Parse(bound.Time, CultureInfo.InvariantCulture)));

    private async Task<Slice[]> ListMeasurementsAsync(Policy policy, CancellationToken cancellationToken)
    {
        var fields = new List<(string Measurement, string Name, string Type)>();
        string statement = $"SHOW FIELD KEYS ON {QueryClient.Quote(policy.Database)} FROM {policy.Path}./.*/";
        foreach ((object? name, object?[] row) in await source.QueryAsync(statement, cancellationToken))
        {
            if (name is string measurement && row is [string field, string type] && IsQueryable(measurement, field))
            {
                fields.Add((measurement, field, type));
            }
            else
            {
                log.Fail($"{policy.Path}: the field {row[0]} of {name} is not copied, since InfluxQL cannot read a field or measurement of that name.");
            }
        }

        return [.. fields.GroupBy(field => field.Measurement, (name, own) => new Slice(policy, name, own.ToLookup(f => f.Name, f => f.Type), 0, 0))];
    }

    // For these names InfluxDB returns its metadata or an error instead of the stored values.
    private static bool IsQueryable(string measurement, string field) =>
        measurement is not ("_fieldKeys" or "_measurements" or "_name" or "_series" or "_tagKey" or "_tagKeys" or "_tags")
        && field is not ("_name" or "_fieldKey" or "_seriesKey" or "_tagKey" or "_tagValue")
        && !(measurement + field).AsSpan().ContainsAny('\r', '\0');
}
