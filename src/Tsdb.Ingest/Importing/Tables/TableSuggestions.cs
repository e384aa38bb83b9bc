using System.Globalization;
using Tsdb.Ingest.Importing.Lines;
using Tsdb.Ingest.Importing.Tables.Converting;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Ingest.Importing.Tables.Sources;
using Tsdb.Ingest.RemoteWrite;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.Importing.Tables;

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

    public static string Describe(TimeRange range) => $"from {Format(range.MinTimeNs)} to {Format(range.MaxTimeNs)} UTC";

    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture, $"{Rows:N0} rows {Describe(Range)}{(RejectedRows > 0 ? $", and {RejectedRows:N0} rejected" : "")}");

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
        return [.. unbeaten.DefaultIfEmpty(best).DistinctBy(one => one.Range)];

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

        static bool IsDayFirst(TableSuggestion suggestion) => suggestion.Answers.Any(answer => answer.Value is "dmy" or ['d', '.', ..]);

        static double SpanOf(TableSuggestion suggestion) => (double)suggestion.Range.MaxTimeNs - suggestion.Range.MinTimeNs;
    }

    // Every zone, encoding and separator reads the rows, so only the user can choose among them.
    private async Task TryChoicesAsync(TableRequest request, TableQuestion question, KeyValuePair<string, string>[] answers)
    {
        bool canBeTested = question.Parameter is ImportParameters.DateOrder or ImportParameters.TimeFormat or TableRequest.ColumnsParameter;
        foreach (string choice in question.Choices.Take(canBeTested ? MaxTrials : 1))
        {
            if (answers.Length < MaxAnswers && _tried.Count < MaxTrials)
            {
                _tried.Add(new(question.Parameter, choice));
                await TryAsync(request.With(question.Parameter, choice), [.. answers, new(question.Parameter, choice)]).ConfigureAwait(false);
            }
        }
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
                var found = new TableSuggestion(answers, rows.Rows, table.Outcome.RejectedRows, rows.Range);
                _found.Add(found with { Turns = rows.Turns, HasDottedDates = mapping.Notation.HasDottedDates });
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
