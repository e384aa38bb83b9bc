using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json.Serialization;
using Tsdb.Import;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Converting;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest;
using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Endpoints.Import;

/// <summary>Serializes the response to a table. It and the mapping are also named schemas in the OpenAPI document.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(TableReport))]
[JsonSerializable(typeof(SavedMapping))]
[JsonSerializable(typeof(RowCheck))]
[JsonSerializable(typeof(TableRule))]
internal sealed partial class TableJson : JsonSerializerContext;

[Description("A column of a table.")]
internal sealed record TableReportColumn(
    [property: Description("Its header.")] string Source,
    [property: Description("Identifies it in the parameter columns.")] string Key,
    [property: Description("The name of its tag or field.")] string Name,
    string Role,
    [property: Description("Whether it is a field with numbers.")] bool Numeric,
    [property: Description("Its cells in the first rows.")] IReadOnlyList<string> Examples);

[Description("The stored rows that replace=true deletes.")]
internal sealed record TableReportOverlap(
    long Rows,
    long? MinTimeMs,
    long? MaxTimeMs,
    [property: Description("The stored values that the import has other ones for.")] long ChangedValues,
    [property: Description("False if the number of rows is a lower bound.")] bool Exact);

[Description("Parameters to add, and the rows that they give.")]
internal sealed record TableReportSuggestion(Dictionary<string, string> Options, long Rows, long RejectedRows, long MinTimeMs, long MaxTimeMs);

[Description("The mapping of a table, and what became of its rows.")]
internal sealed record TableReport(
    [property: AllowedValues("success", "error")] string Status,
    string? ErrorType,
    string? Error,
    string Measurement,
    long Rows,
    long RejectedRows,
    [property: Description("The first rejected rows.")] IReadOnlyList<WriteError> Errors,
    long? MinTimeMs,
    [property: Description("Rounded up.")] long? MaxTimeMs,
    IReadOnlyList<string> Notes,
    [property: Description("Ambiguities, each with the parameter that resolves it.")] IReadOnlyList<TableQuestion> Questions,
    [property: Description("The mapping as parameters.")] Dictionary<string, string> Options,
    IReadOnlyList<TableReportColumn> Columns)
{
    private const int ExampleRows = 10;

    [Description("Those of the rows that are stored as one row with an earlier one of the same tags and time; absent if none, or unknown.")]
    public long? MergedRows { get; init; }

    [Description("What the table held in the place of the rows; absent if that was not compared.")]
    public TableReportOverlap? Stored { get; init; }

    [Description("Answers to the questions that fit all rows. There are several if nothing shows which reads the dates right.")]
    public IReadOnlyList<TableReportSuggestion>? Suggestions { get; init; }

    public static TableReport Of(string measurement, TablePlan plan, TableMode mode, WriteReport? written)
    {
        RowConverter? outcome = plan.Rows?.Outcome;
        (long? minTimeMs, long? maxTimeMs) = InMilliseconds(outcome?.Extent.Range ?? TimeRange.None);
        string[] skipped = written?.SkippedStringFields > 0
            ? [$"{Counted.Of(written.SkippedStringFields, "string was", "strings were")} left out, because this server is set not to store strings."]
            : [];
        return new TableReport(
            "success",
            ErrorType: null,
            Error: null,
            measurement,
            written?.WrittenLines ?? outcome?.Extent.Rows ?? 0,
            (outcome?.RejectedRows ?? 0) + (written?.RefusedLines ?? 0),
            [.. (outcome?.Errors ?? []).Concat(written?.Errors ?? []).OrderBy(error => error.Line)],
            minTimeMs,
            maxTimeMs,
            [.. plan.Notes(mode), .. skipped],
            plan.Questions,
            plan.Mapping?.ToParameters() ?? [],
            plan.Mapping is null ? [] : [.. ColumnsOf(plan.Mapping)])
        {
            MergedRows = written?.RefusedLines is null or 0 && plan.MergedRows > 0 ? plan.MergedRows : null,
            Stored = plan.Stored is { } stored && InMilliseconds(stored.Range) is var (firstMs, lastMs)
                ? new TableReportOverlap(stored.Rows, firstMs, lastMs, plan.Check?.DifferentValues ?? 0, stored.IsExact)
                : null,
            Suggestions = plan.Questions is [] ? null : Array.ConvertAll(plan.Suggestions, SuggestionOf),
        };
    }

    /// <summary>Returns why the import is incomplete; null if it is not.</summary>
    public string? DescribeFailure(TableSuggestion[] suggestions)
    {
        if (Questions.Count > 0)
        {
            return string.Concat(Questions.Select(question => question.Choices.Count == 0
                ? $"{question.Message} "
                : $"{question.Message} Specify {string.Join(" or ", question.Choices.Select(choice => $"{question.Parameter}={choice}"))}. "))
                + string.Concat(suggestions.Select(one => $"{string.Join('&', one.Answers.Select(answer => $"{answer.Key}={answer.Value}"))} gives {one}. "))
                + "Nothing was written.";
        }

        string first = Errors is [var error, ..] ? $"; line {error.Line}: {error.Reason}" : "";
        return RejectedRows + Errors.Count == 0 ? null : $"{RejectedRows} of {Counted.Rows(RejectedRows + Rows)} rejected{first}";
    }

    private static (long? MinMs, long? MaxMs) InMilliseconds(TimeRange range) =>
        range.IsEmpty ? (null, null) : (Timestamps.ToMilliseconds(range.MinTimeNs), Timestamps.ToMilliseconds(range.MaxTimeNs - 1) + 1);

    private static TableReportSuggestion SuggestionOf(TableSuggestion one) => new(
        one.Answers.GroupBy(answer => answer.Key, answer => answer.Value).ToDictionary(same => same.Key, same => string.Join(',', same)),
        one.Rows,
        one.RejectedRows,
        InMilliseconds(one.Range).MinMs!.Value,
        InMilliseconds(one.Range).MaxMs!.Value);

    private static IEnumerable<TableReportColumn> ColumnsOf(TableMapping mapping)
    {
        int examples = mapping.Sample.Where(row => row.Cells.Length > 0).Take(ExampleRows).Count();
        return from sample in mapping.Columns.Samples
               let column = mapping.Columns[sample.Key]
               let isNumeric = column.Role == ColumnRole.Float || (column.TakesNumbers && sample.Values.Any(CellValues.IsNumber))
               select new TableReportColumn(
                   sample.Header, sample.Key, column.StoredName, column.RoleName, isNumeric, [.. Enumerable.Range(0, examples).Select(sample.TextAt)]);
    }
}
