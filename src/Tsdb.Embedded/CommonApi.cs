using System.Runtime.CompilerServices;
using Tsdb.InfluxQL;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Query.Errors;
using Tsdb.Query.Results;

namespace Tsdb.Embedded;

/// <summary>Implements the reads of <see cref="ITsdb"/> by copying the engine's results.</summary>
internal static class CommonApi
{
    public static async Task<TsdbResult> CopyAsync(Task<QueryResult> evaluation)
    {
        using QueryResult result = await evaluation.ConfigureAwait(false);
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
        var parameters = new InfluxQueryParameters { Database = name, Values = ApiArguments.Values(values) };
        using InfluxResult result = await database.QueryInfluxQLAsync(query, parameters, cancellationToken).ConfigureAwait(false);
        return result.Statements.FirstOrDefault(statement => statement.Error is not null) is { } failed
            ? throw new QueryExecutionException(failed.Error!)
            : new TsdbTableResult(
                [.. result.Statements.SelectMany((statement, index) => statement.Series.Select(series => TableOf(index, series)))],
                [.. result.Statements.SelectMany(statement => statement.Warnings)]);
    }

    /// <summary>Lists the values of a label, or the label names if <paramref name="name"/> is null.</summary>
    public static Task<TsdbStringCollection> ListAsync(ISeriesSource source, string? name, string? selector, CancellationToken cancellationToken) => Task.Run(
        () =>
        {
            var notes = new ReadingNotes();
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
    }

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
