using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest;

/// <summary>The result of a write request: what was written, and which lines were rejected.</summary>
public sealed record WriteReport
{
    /// <summary>The number of samples appended: numbers, booleans and histograms.</summary>
    public long WrittenSamples { get; init; }

    /// <summary>The number of string fields appended.</summary>
    public long WrittenStrings { get; init; }

    /// <summary>The number of accepted lines, excluding empty lines and comments.</summary>
    public long WrittenLines { get; init; }

    /// <summary>The number of rejected lines, including those not in <see cref="Errors"/>.</summary>
    public long RefusedLines { get; init; }

    /// <summary>
    /// In a sharded cluster, the number of series that their shard group rejected after the lines were read. Their <see cref="Errors"/> have line number 0.
    /// </summary>
    public long RefusedSeries { get; init; }

    /// <summary>The number of string fields skipped; see <see cref="LineProtocolOptions.StoreStrings"/>.</summary>
    public long SkippedStringFields { get; init; }

    /// <summary>The unit detected from the first timestamp; null if detection was off or the unit is nanoseconds.</summary>
    public LineProtocolPrecision? DetectedPrecision { get; init; }

    /// <summary>The databases named by comments and <c>CREATE DATABASE</c> statements, in order, if the request enabled that.</summary>
    internal IReadOnlyList<string> Databases { get; init; } = [];

    /// <summary>Integers beyond 2^53, which PromQL reads rounded to the nearest double. InfluxQL reads their exact copies.</summary>
    public long RoundedIntegers { get; init; }

    /// <summary>The first rejected lines, in order.</summary>
    public IReadOnlyList<WriteError> Errors { get; init; } = [];

    /// <summary>If no line was accepted because the body is not line protocol, a message that identifies its format; otherwise null.</summary>
    internal string? Misconception { get; init; }

    /// <summary>The rejected lines that would have changed another row, under <see cref="TsdbDuplicates.Reject"/>.</summary>
    internal long DuplicateLines { get; init; }

    /// <inheritdoc cref="RowOutcome.MovedRows"/>
    internal long MovedRows { get; init; }

    /// <inheritdoc cref="RowOutcome.DifferentValues"/>
    internal long DifferentValues { get; init; }

    /// <summary>True if nothing was rejected.</summary>
    public bool IsComplete => RefusedLines + RefusedSeries == 0;

    /// <summary>
    /// The message for the client: <c>partial write: …</c> if samples were written, <c>unable to parse: …</c> if none were, and empty if no line was rejected.
    /// </summary>
    public string Message
    {
        get
        {
            if (IsComplete)
            {
                return "";
            }

            if (Misconception is not null)
            {
                return $"unable to parse: {Misconception}";
            }

            string first = Errors is [var error, ..] ? $"; {(error.Line > 0 ? $"line {error.Line}" : error.Text)}: {error.Reason}" : "";
            string lines = $"{RefusedLines} of {RefusedLines + WrittenLines} lines";
            string summary = (RefusedLines, RefusedSeries) switch
            {
                (_, 0) => $"{lines} rejected",
                (0, _) => $"{RefusedSeries} series rejected",
                _ => $"{lines} and {RefusedSeries} series rejected",
            };
            return WrittenSamples + WrittenStrings + DuplicateLines > 0
                ? $"partial write: {summary}, {WrittenSamples} samples{(WrittenStrings > 0 ? $" and {WrittenStrings} strings" : "")} written{first}"
                : $"unable to parse: {summary}{first}";
        }
    }

    /// <summary>Adds what the comparison of rows has found. The counts of lines and samples include that already.</summary>
    internal WriteReport With(RowOutcome? outcome, RowSource source, int maxErrors) => outcome is null ? this : this with
    {
        DuplicateLines = outcome.RefusedRows,
        MovedRows = outcome.MovedRows,
        DifferentValues = outcome.DifferentValues,
        Errors = [.. Errors.Concat(outcome.Refusals.Select(row => new WriteError(row.Line, row.Key, row.Explain(source)))).OrderBy(LineOf).Take(maxErrors)],
    };

    /// <summary>Adds the series that their owners rejected.</summary>
    internal WriteReport With(RoutedWrite? routed) => routed is not { RejectedSeries: > 0 } ? this : this with
    {
        RefusedSeries = RefusedSeries + routed.RejectedSeries,
        Errors = [.. Errors, .. routed.Errors.Select(error => new WriteError(Line: 0, error.Series, error.Reason))],
    };

    private static long LineOf(WriteError error) => error.Line;
}
