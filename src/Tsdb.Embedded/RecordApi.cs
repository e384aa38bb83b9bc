using System.Diagnostics.CodeAnalysis;
using Tsdb.InfluxQL;
using Tsdb.Ingest;
using Tsdb.Model.Operations;
using Tsdb.Model.Records;

namespace Tsdb.Embedded;

/// <summary>Implements the records of <see cref="ITsdb"/> with line protocol and streamed InfluxQL, as a server does for a client.</summary>
internal static class RecordApi
{
    public static void Write<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(OpenDatabase open, WriteClock clock, T record, string? database)
    {
        string name = ApiArguments.Database(database);
        using RecordLine line = RecordWriter<T>.Encode(record, clock);
        WriteReport report = open.WriteLinesTo(name, line.Text);
        if (!report.IsComplete)
        {
            throw new TsdbRecordException($"The {typeof(T).Name} was rejected: {(report.Errors is [var first, ..] ? first.Reason : report.Message)}");
        }
    }

    public static IAsyncEnumerable<T> QueryAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        TimeSeriesDatabase database, string query, IReadOnlyDictionary<string, object>? values, string? name, Action<string>? onWarning,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);
        var parameters = new InfluxQueryParameters { Database = ApiArguments.Database(name), BoundValues = ParameterValues.Bind(values), WantsHints = true };
        IAsyncEnumerable<RecordPart> parts = database.StreamInfluxQLAsync(query, parameters, CancellationToken.None) // canceled through its enumerator
            .Select(part => new RecordPart(part.Series.Select(TableOf), part.Warnings));
        return RecordReader<T>.ReadAsync(Hints.Divert(parts, onWarning ?? database.State.Notices.Report), onWarning, cancellationToken);
    }

    private static RecordTable TableOf(InfluxSeries series) =>
        new(series.Tags, series.Columns, Enumerable.Range(0, series.RowCount).Select(row => RowOf(series, row)));

    private static object?[] RowOf(InfluxSeries series, int row)
    {
        object?[] cells = new object?[series.Columns.Count];
        for (int column = 0; column < cells.Length; column++)
        {
            cells[column] = series[row, column].ToObject();
        }

        return cells;
    }
}
