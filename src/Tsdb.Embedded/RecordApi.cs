using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Tsdb.InfluxQL;
using Tsdb.InfluxQL.Latest;
using Tsdb.Model.Operations;
using Tsdb.Model.Records;

namespace Tsdb.Embedded;

/// <summary>Implements the records of <see cref="ITsdb"/> with the validation of line protocol and with InfluxQL, as a server does for a client.</summary>
internal static class RecordApi
{
    public static void Write<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(OpenDatabase open, DatabaseState state, T record, string? database)
    {
        using RecordLine encoded = RecordEncoder<T>.Encode(record, state.Clock);
        string name = ApiArguments.Database(database);
        open.RecordNames.Claim(encoded, name);
        if (open.WriteRowsTo(name, encoded.Row) is { IsComplete: false } report)
        {
            string subject = typeof(T) == typeof(DictionaryRow) ? "row" : typeof(T).Name;
            throw report is { DuplicateLines: > 0, Errors: [var duplicate, ..] }
                ? RecordBatch.DuplicateRejected("The record was rejected", $"{duplicate.Text}: {duplicate.Reason}")
                : new TsdbRecordException($"The {subject} was rejected: {(report.Errors is [var first, ..] ? first.Reason : report.Message)}");
        }
    }

    public static IAsyncEnumerable<T> QueryAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        TimeSeriesDatabase database, string query, IReadOnlyDictionary<string, object>? values, string? name, Action<string>? onWarning,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);
        var parameters = new InfluxQueryParameters { Database = ApiArguments.Database(name), BoundValues = ParameterValues.Bind(values), WantsHints = true };
        var request = new Request(
            parameters,
            latest => latest.Recognize(query, parameters.ValueOf),
            engine => engine.Parse(query, parameters.ValueOf, timeout: null, cancellationToken));
        return Read<T>(database, request, values as FilterParameters, onWarning, cancellationToken);
    }

    public static IAsyncEnumerable<T> SelectAsync<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        TimeSeriesDatabase database, PlainSelection selection, FilterParameters filter, string? name, Action<string>? onWarning,
        CancellationToken cancellationToken)
    {
        var parameters = new InfluxQueryParameters { Database = ApiArguments.Database(name), WantsHints = true };
        return Read<T>(database, new Request(parameters, _ => selection, _ => InfluxScript.Of(selection)), filter, onWarning, cancellationToken);
    }

    private static IAsyncEnumerable<T> Read<[DynamicallyAccessedMembers(ApiArguments.RecordMembers)] T>(
        TimeSeriesDatabase database, Request request, FilterParameters? filter, Action<string>? onWarning, CancellationToken cancellationToken)
    {
        // A dictionary shows every column, also one that only other rows have. Only the planner finds all of them.
        IAsyncEnumerable<RecordPart> parts = StreamAsync(database, request, mayReadDirectly: !DictionaryCells.CanBeReadAs(typeof(T)), CancellationToken.None);
        return RecordReader<T>.ReadAsync(parts, filter is null ? null : filter.EndsAt, onWarning, database.State.Notices, cancellationToken);
    }

    // Not Select: the operators of System.Linq resume on the caller's context, which may be a UI thread that waits for them.
    // The token is that of the enumerator.
    private static async IAsyncEnumerable<RecordPart> StreamAsync(
        TimeSeriesDatabase database, Request request, bool mayReadDirectly, [EnumeratorCancellation] CancellationToken stop)
    {
        stop.ThrowIfCancellationRequested();
        OpenDatabase open = database.Open;
        if (mayReadDirectly && open.Latest is { } latest && request.Selection(latest) is { IsLatest: true } selection
            && latest.TryRead(selection, request.Parameters.Database!) is { } row)
        {
            yield return new RecordPart([row], []);
            yield break;
        }

        InfluxScript script = request.Script(open.InfluxQL);
        await foreach (InfluxStatementResult part in InfluxParts.StreamAsync(open.InfluxQL, script, request.Parameters, stop).ConfigureAwait(false))
        {
            yield return new RecordPart(part.Series.Select(TableOf), part.Warnings) { Hints = part.Hints, ColumnWarnings = part.ColumnWarnings };
        }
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

    /// <summary>One read, in the form that the direct path takes if it has one, and in that of the planner.</summary>
    private sealed record Request(InfluxQueryParameters Parameters, Func<LatestReader, PlainSelection?> Selection, Func<InfluxEngine, InfluxScript> Script);
}
