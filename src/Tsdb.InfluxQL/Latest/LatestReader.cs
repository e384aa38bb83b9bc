using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Tsdb.Model.Matching;
using Tsdb.Model.Operations;
using Tsdb.Model.Reading;
using Tsdb.Model.Records;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;
using Tsdb.Query.Syntax;
using Tsdb.Tables.Storage;
using MatchType = Tsdb.Model.Matching.MatchType;

namespace Tsdb.InfluxQL.Latest;

/// <summary>Reads the newest row of a measurement on the calling thread, without the planner's listings of the index. Safe for concurrent use.</summary>
/// <remarks>It answers only the plain case, and leaves the others to the planner, including every case with a warning or an error.</remarks>
internal sealed class LatestReader(ITableStore store, InfluxEngine engine)
{
    private const int MaxSeries = 1024; // more would hold up the caller's thread
    private const int MaxCached = 256;
    private const int MaxQueryLength = 1024;

    private readonly ConcurrentDictionary<string, LatestQuery?> _queries = [];

    // Each change of the catalog creates a new schema, and so a new set of tables.
    private readonly ConditionalWeakTable<DatabaseSchema, ConcurrentDictionary<string, SimpleTable?>> _tables = [];

    /// <summary>Returns the selection of a text that asks for the newest row of a measurement; null for any other, also for an invalid one.</summary>
    public PlainSelection? Recognize(string text, Func<string, BoundValue?> valueOf) =>
        text.Length <= MaxQueryLength && LatestQuery.MayBe(text) ? Cached(_queries, text, Parse)?.Bind(valueOf) : null;

    /// <summary>Returns a table with the one row; null if the planner must answer.</summary>
    public RecordTable? TryRead(PlainSelection selection, string databaseName)
    {
        using IReadPoint? point = store.Series.TakeReadPoint(); // before the catalog is read, which therefore has the fields of every visible row
        if (point is not { IsRemote: false } || store.Schema.LossWarning is not null || FindTable(databaseName, selection.Measurement) is not { } table
            || point.PrecedesDeletion)
        {
            return null;
        }

        if (!Array.TrueForAll(selection.Tags, IsTag) || !Array.TrueForAll(selection.TagAliases, IsTag) || table.IsBroad(selection.Tags))
        {
            return null;
        }

        LabelMatcher[] tags = Array.ConvertAll(selection.Tags, tag => new LabelMatcher(MatchType.Equal, tag.Key, tag.Value));
        var range = new TimeRange(selection.MinTimeNs ?? long.MinValue, selection.MaxTimeNs ?? long.MaxValue);
        var notes = new ReadingNotes();
        var row = new LatestRow(table);
        foreach ((LabelMatcher[] matchers, bool isTyped) in table.Selectors)
        {
            var series = new SeriesSelection([.. matchers, .. tags], range) { AsWritten = true, LatestOnly = true, ReadPoint = point, Notes = notes };
            using ISeriesCursor cursor = (isTyped ? store.TypedSeries : store.Series).Select(series, CancellationToken.None);
            if (cursor.CountEstimate > MaxSeries)
            {
                table.MarkBroad(selection.Tags);
                return null;
            }

            while (cursor.MoveNext())
            {
                if (!row.TryAdd(cursor, isTyped))
                {
                    return null;
                }
            }
        }

        return row.Cells is { } cells && notes.IsEmpty ? new RecordTable([], table.Columns, [cells]) : null;

        bool IsTag(KeyValuePair<string, string> tag) => table.HasTag(tag.Key);
    }

    private static T? Cached<T>(ConcurrentDictionary<string, T?> cache, string key, Func<string, T?> create)
    {
        if (cache.TryGetValue(key, out T? known))
        {
            return known;
        }

        if (cache.Count >= MaxCached)
        {
            cache.Clear();
        }

        return cache[key] = create(key);
    }

    private SimpleTable? FindTable(string databaseName, string measurement)
    {
        ResolvedDatabase database = store.Databases.Resolve(databaseName);
        if (database.IsShared)
        {
            return null;
        }

        DatabaseSchema schema = store.Schema.Read(database.Label);
        return Cached(_tables.GetOrAdd(schema, static _ => []), measurement, name => SimpleTable.Of(database, schema, name));
    }

    private LatestQuery? Parse(string text)
    {
        try
        {
            return LatestQuery.Of(engine.Parse(text, LatestQuery.Placeholder));
        }
        catch (QuerySyntaxException)
        {
            return null; // also for LIMIT $n, where the placeholder is no number
        }
    }
}
