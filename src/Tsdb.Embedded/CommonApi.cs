using System.Runtime.CompilerServices;
using Tsdb.InfluxQL;
using Tsdb.Model.Labels;
using Tsdb.Model.Operations;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query;
using Tsdb.Query.Results;

namespace Tsdb.Embedded;

/// <summary>Implements the reads of <see cref="ITsdb"/> by copying the engine's results.</summary>
internal static class CommonApi
{
    private const int CopyBytes = 40; // about the size of a point, of a row without its cells, and of a boxed cell

    public static async Task<TsdbResult> CopyAsync(Task<QueryResult> evaluation, TimeSeriesDatabase database)
    {
        using QueryResult result = await evaluation.ConfigureAwait(false);
        using MemoryAccount memory = OpenCopyAccount(database);
        memory.Take(result.Series.Sum(series => (long)series.PointCount) * CopyBytes);
        memory.Take(result.Series.Any(series => series.Histograms is not null) ? 4 * result.Budget.HeldBytes : 0); // each bucket gets its bounds
        return result.Copy();
    }

    public static IAsyncEnumerable<TsdbResult> WatchAsync(TimeSeriesDatabase database, string query, TimeSpan step, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);
        ApiArguments.CheckWatchStep(step);
        return StepsAsync(cancellationToken);

        async IAsyncEnumerable<TsdbResult> StepsAsync([EnumeratorCancellation] CancellationToken stop)
        {
            using var timer = new PeriodicTimer(step, database.Open.Options.TimeProvider);
            do
            {
                yield return await database.QueryAsync(query, stop).ConfigureAwait(false);
            }
            while (await timer.WaitForNextTickAsync(stop).ConfigureAwait(false));
        }
    }

    public static async Task<TsdbTableResult> QueryInfluxQLAsync(
        TimeSeriesDatabase database, string query, IReadOnlyDictionary<string, object>? values, string? name, CancellationToken cancellationToken)
    {
        var parameters = new InfluxQueryParameters { Database = name, BoundValues = ParameterValues.Bind(values), WantsHints = true };
        using InfluxResult result = await database.QueryInfluxQLAsync(query, parameters, cancellationToken).ConfigureAwait(false);
        using MemoryAccount memory = OpenCopyAccount(database);
        memory.Take(result.Statements.SelectMany(statement => statement.Series).Sum(series => series.RowCount * (series.Columns.Count + 1L)) * CopyBytes);
        TsdbTable[] tables = [.. result.Statements.SelectMany((statement, index) => statement.Series.Select(series => TableOf(index, series)))];
        string[] warnings = [.. result.Statements.SelectMany(statement => statement.Warnings)];
        string[] hints = [.. result.Statements.SelectMany(statement => statement.Hints)];
        return database.State.Notices.ReportHintsOf(new TsdbTableResult(tables, warnings) { Hints = hints });
    }

    /// <summary>Lists the values of a label, or the label names if <paramref name="name"/> is null.</summary>
    public static Task<TsdbStringCollection> ListAsync(
        TimeSeriesDatabase database, string? name, string? selector, CancellationToken cancellationToken) => Task.Run(
        () =>
        {
            ISeriesSource source = database.SeriesSource;
            var notes = ReadingNotes.OfQuery(database.Options.Query.AllowPartialResults);
            var selection = new SeriesSelection(selector is null ? [] : SelectorText.Parse(selector, mayMatchAll: false), TimeRange.All) { Notes = notes };
            IReadOnlyList<string> strings =
                name is null ? source.LabelNames(selection, cancellationToken) : source.LabelValues(name, selection, cancellationToken);
            return new TsdbStringCollection([.. strings], notes.Warnings);
        },
        cancellationToken);

    public static async Task DeleteAsync(
        TimeSeriesDatabase database, string selector, DateTimeOffset? start, DateTimeOffset? end, CancellationToken cancellationToken)
    {
        ApiArguments.CheckRange(start, end);
        var range = TimeRange.Between(start ?? DateTimeOffset.MinValue, end ?? DateTimeOffset.MaxValue);
        await database.DeleteAsync([SelectorText.Parse(selector, mayMatchAll: true)], range, cancellationToken).ConfigureAwait(false);
        await Hints.CheckDeletionAsync(database, selector, database.State.Notices, cancellationToken).ConfigureAwait(false);
    }

    // A copy is several times as large as its result, so it counts toward the memory of all queries while it is made.
    public static MemoryAccount OpenCopyAccount(TimeSeriesDatabase database) => database.Options.Query.Memory.Open(long.MaxValue);

    private static TsdbTable TableOf(int statement, InfluxSeries series) => new()
    {
        Statement = statement,
        Name = series.Name ?? "",
        Tags = LabelSet.Of([.. series.Tags.Select(tag => (tag.Name, tag.Value))]),
        Columns = series.Columns,
        Rows = [.. Enumerable.Range(0, series.RowCount).Select(row => RowOf(series, row))],
    };

    private static object?[] RowOf(InfluxSeries series, int row) =>
        [.. series.Columns.Select((_, column) => TsdbTable.CellOf(series[row, column].ToObject(), series.Columns, column))];
}
