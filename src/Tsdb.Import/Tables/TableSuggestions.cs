using System.Globalization;
using Tsdb.Import.Csv;
using Tsdb.Import.Lines;
using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Time;

namespace Tsdb.Import.Tables;

/// <summary>Answers to all questions about a table, and what they would store.</summary>
/// <param name="Answers">The parameters to add, in the order of the questions.</param>
/// <param name="Rows">The rows that would be stored.</param>
/// <param name="RejectedRows">The others.</param>
/// <param name="Range">Their times.</param>
internal sealed record TableSuggestion(KeyValuePair<string, string>[] Answers, long Rows, long RejectedRows, TimeRange Range)
{
    /// <inheritdoc cref="RowExtent.Turns"/>
    public long Turns { get; init; }

    /// <inheritdoc cref="TableNotation.HasDottedDates"/>
    public bool HasDottedDates { get; init; }

    /// <inheritdoc cref="RowConverter.InvalidTimes"/>
    public long InvalidTimes { get; init; }

    /// <summary>The rows with the tags and time of an earlier row.</summary>
    public long EqualRows { get; init; }

    public static string Describe(TimeRange range) => $"from {Format(range.MinTimeNs)} to {Format(range.MaxTimeNs)} UTC";

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"{Counted.Rows(Rows)} {Describe(Range)}{(RejectedRows > 0 ? $", and {RejectedRows:N0} rejected" : "")}");

    private static string Format(long timeNs) =>
        DateTime.UnixEpoch.AddTicks(timeNs / TimeSpan.NanosecondsPerTick).ToString("yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture);
}

/// <summary>Tries the answers to the questions about a table on all its rows. Single use.</summary>
internal sealed class TableSuggestions(ITableInput input, CancellationToken cancellationToken)
{
    private const int MaxTrials = 48;
    private const int MaxAnswers = 8;
    private const int MinSpanRatio = 10;
    private const double Tolerance = 0.01;
    private const long DayNs = 86_400 * Timestamps.NsPerSecond;

    private readonly List<TableSuggestion> _found = [];
    private readonly List<KeyValuePair<string, string>> _tried = [];

    /// <summary>Returns the suggestion that fits best, and after it those that read the dates otherwise and fit as well. Empty if none fits.</summary>
    public async Task<TableSuggestion[]> FindAsync(TableRequest request, TableQuestion first)
    {
        await TryChoicesAsync(request, first, []).ConfigureAwait(false);
        if (_found.Where(one => one.Rows > one.RejectedRows).MinBy(ShareOf) is not { } best)
        {
            return [];
        }

        TableSuggestion[] readings = [.. _found.Where(other => OtherAnswers(other).SequenceEqual(OtherAnswers(best)) && other.Rows == best.Rows)];
        TableSuggestion[] unbeaten = [.. readings.Where(one => !readings.Any(other => IsLikelier(other, one, request.ReceivedNs)))];

        // Both orders of 01/01 give one range, but the table keeps the answer for its later files.
        return [.. unbeaten.DefaultIfEmpty(best).DistinctBy(one => (one.Range, IsDayFirst(one)))];

        static IEnumerable<KeyValuePair<string, string>> OtherAnswers(TableSuggestion one) =>
            one.Answers.Where(answer => answer.Key is not (ImportParameters.DateOrder or ImportParameters.TimeFormat));
    }

    /// <summary>Returns a question without the choices that were tried, and have lost more rows than another.</summary>
    public TableQuestion WithoutWrongChoices(TableQuestion question)
    {
        double leastShare = _found.Select(ShareOf).DefaultIfEmpty().Min();
        return _found is [] ? question : question with { Choices = [.. question.Choices.Where(choice => MayBeRight(new(question.Parameter, choice)))] };

        bool MayBeRight(KeyValuePair<string, string> answer) =>
            !_tried.Contains(answer) || _found.Exists(one => one.Answers.Contains(answer) && ShareOf(one) <= leastShare + Tolerance);
    }

    private static double ShareOf(TableSuggestion one) => (double)one.RejectedRows / Math.Max(1, one.Rows + one.RejectedRows);

    private static bool IsDayFirst(TableSuggestion one) => one.Answers.Any(answer => answer.Value is "dmy" or ['d', '.' or '/' or '-', ..]);

    // Swapped parts of a date put rows into the future or out of order, or tear the hours of consecutive days months apart.
    private static bool IsLikelier(TableSuggestion one, TableSuggestion other, long nowNs)
    {
        if (IsPast(one) != IsPast(other))
        {
            return IsPast(one);
        }

        if (one.Turns != other.Turns && Math.Min(one.Turns, other.Turns) == 0)
        {
            return one.Turns == 0;
        }

        return (SpanOf(other) > MinSpanRatio * SpanOf(one) && SpanOf(one) < one.Rows / 2.0 * DayNs)
            || (one.HasDottedDates && IsDayFirst(one) && !IsDayFirst(other));

        bool IsPast(TableSuggestion suggestion) => suggestion.Range.MaxTimeNs <= nowNs + DayNs;

        static double SpanOf(TableSuggestion suggestion) => (double)suggestion.Range.MaxTimeNs - suggestion.Range.MinTimeNs;
    }

    // Every encoding and separator reads the rows, so only the likeliest is tried. A list of contents reads as well as the data, so no sheet is.
    private async Task TryChoicesAsync(TableRequest request, TableQuestion question, KeyValuePair<string, string>[] answers)
    {
        bool canBeTested = question.Parameter is ImportParameters.DateOrder or ImportParameters.TimeFormat or TableRequest.ColumnsParameter;
        if (question is { Parameter: ImportParameters.TimeZone, Choices.Count: > 0 })
        {
            await TryZonesAsync(request, question.Choices, answers).ConfigureAwait(false);
        }
        else if (question.Parameter != SourceOptions.SheetParameter)
        {
            foreach (string choice in question.Choices.Take(canBeTested ? MaxTrials : 1))
            {
                await TryChoiceAsync(request, new(question.Parameter, choice), answers).ConfigureAwait(false);
            }
        }
    }

    // Rows in the hour that spring skips disprove daylight saving time, and rows that repeat an hour in autumn disprove a fixed offset.
    private async Task TryZonesAsync(TableRequest request, IReadOnlyList<string> zones, KeyValuePair<string, string>[] answers)
    {
        TableSuggestion[] likeliest = await TryChoiceAsync(request, new(ImportParameters.TimeZone, zones[0]), answers).ConfigureAwait(false);
        if (likeliest.MaxBy(DistinctRows) is not { Rows: > 0 } first || FindRival(zones, first) is not { } rival)
        {
            return;
        }

        TableSuggestion[] others = await TryChoiceAsync(request, new(ImportParameters.TimeZone, rival), answers).ConfigureAwait(false);
        bool isDisproved = Array.Exists(others, other => DistinctRows(other) > DistinctRows(first));
        _found.RemoveAll((isDisproved ? likeliest : others).Contains);
        _tried.RemoveAll(answer => !isDisproved && answer.Value == rival); // it may still be right

        static long DistinctRows(TableSuggestion one) => one.Rows - one.EqualRows;
    }

    // Returns the same zone without daylight saving time, or with it; null if the rows give no reason to try it.
    private static string? FindRival(IReadOnlyList<string> zones, TableSuggestion tried)
    {
        if (LocalTimes.FindZone(zones[0]) is { IsFixed: false } zone)
        {
            return tried.InvalidTimes > 0 ? StandardOffsetOf(zone) : null;
        }

        return tried.EqualRows == 0
            ? null
            : zones.FirstOrDefault(name => LocalTimes.FindZone(name) is { IsFixed: false } other && StandardOffsetOf(other) == zones[0]);

        string StandardOffsetOf(NamedZone named) => LocalTimes.StandardOffsetOf(named, tried.Range.MaxTimeNs);
    }

    // Returns the suggestions that the answer leads to.
    private async Task<TableSuggestion[]> TryChoiceAsync(TableRequest request, KeyValuePair<string, string> answer, KeyValuePair<string, string>[] answers)
    {
        int before = _found.Count;
        if (answers.Length < MaxAnswers && _tried.Count < MaxTrials)
        {
            _tried.Add(answer);
            await TryAsync(request.With(answer.Key, answer.Value), [.. answers, answer]).ConfigureAwait(false);
        }

        return [.. _found.Skip(before)];
    }

    private async Task TryAsync(TableRequest request, KeyValuePair<string, string>[] answers)
    {
        TableQuestion? next;
        try
        {
            using PassMemory.Pass pass = request.Memory.Begin();
            TableMapping mapping = await TableMapping.InferAsync(input, request, cancellationToken).ConfigureAwait(false);
            if ((next = mapping.Questions.FirstOrDefault()) is null)
            {
                using CheckedTable table = await CheckedTable.CheckAsync(mapping, createScratch: null, cancellationToken).ConfigureAwait(false);
                RowExtent rows = table.Outcome.Extent;
                _found.Add(new TableSuggestion(answers, rows.Rows, table.Outcome.RejectedRows, rows.Range)
                {
                    Turns = rows.Turns,
                    HasDottedDates = mapping.Notation.HasDottedDates,
                    InvalidTimes = table.Outcome.InvalidTimes,
                    EqualRows = table.Outcome.Keys.DifferentRows + table.Outcome.Keys.IdenticalRows,
                });
            }
        }
        catch (TableQuestionException asked)
        {
            next = asked.Question;
        }
        catch (MalformedMessageException)
        {
            return; // this answer is wrong
        }

        if (next is not null && (TableRequest.IsList(next.Parameter) || !answers.Any(answer => answer.Key == next.Parameter)))
        {
            await TryChoicesAsync(request, next, answers).ConfigureAwait(false);
        }
    }
}
