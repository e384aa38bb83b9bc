using System.ComponentModel;
using System.ComponentModel.DataAnnotations;
using System.Text.Json.Serialization;
using Tsdb.Ingest;
using Tsdb.Ingest.Importing.Tables;
using Tsdb.Ingest.Importing.Tables.Mapping;
using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Endpoints.Import;

/// <summary>Serializes the response to a table, which is also a named schema in the OpenAPI document.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(TableReport))]
internal sealed partial class TableJson : JsonSerializerContext;

[Description("A column of a table.")]
internal sealed record TableReportColumn(
    [property: Description("Its header.")] string Source,
    [property: Description("Identifies it in the parameter columns.")] string Key,
    [property: Description("The name of its tag or field.")] string Name,
    string Role,
    [property: Description("Whether it is a field with numbers.")] bool Numeric,
    [property: Description("Its cells in the first rows.")] IReadOnlyList<string> Examples);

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

    public static TableReport Of(TableMapping mapping, TableQuestion[] questions, RowConverter converter, WriteReport? written)
    {
        int examples = mapping.Sample.Where(row => row.Cells.Length > 0).Take(ExampleRows).Count();
        IEnumerable<TableReportColumn> columns =
            from sample in mapping.Columns.Samples
            let column = mapping.Columns[sample.Key]
            let isNumeric = column.Role == ColumnRole.Float || (column.TakesNumbers && sample.Values.Any(CellValues.IsNumber))
            select new TableReportColumn(
                sample.Header, sample.Key, column.StoredName, column.RoleName, isNumeric, [.. Enumerable.Range(0, examples).Select(sample.TextAt)]);
        bool hasRows = converter.ConvertedRows > 0;
        string[] skipped = written?.SkippedStringFields > 0 ? [$"strings that this server is set not to store: {written.SkippedStringFields}"] : [];
        return new TableReport(
            "success",
            ErrorType: null,
            Error: null,
            mapping.Request.Measurement,
            written?.WrittenLines ?? converter.ConvertedRows,
            converter.RejectedRows + (written?.RefusedLines ?? 0),
            [.. converter.Errors.Concat(written?.Errors ?? []).OrderBy(error => error.Line)],
            hasRows ? Timestamps.ToMilliseconds(converter.MinTimeNs) : null,
            hasRows ? Timestamps.ToMilliseconds(converter.MaxTimeNs - 1) + 1 : null,
            [.. converter.Notes(), .. skipped],
            questions,
            mapping.ToParameters(),
            [.. columns]);
    }

    /// <summary>Returns why the import is incomplete; null if it is not.</summary>
    public string? DescribeFailure()
    {
        if (Questions.Count > 0)
        {
            return string.Concat(Questions.Select(question => question.Choices.Count == 0
                ? $"{question.Message} "
                : $"{question.Message} Specify {string.Join(" or ", question.Choices.Select(choice => $"{question.Parameter}={choice}"))}. "))
                + "Nothing was written.";
        }

        string first = Errors is [var error, ..] ? $"; line {error.Line}: {error.Reason}" : "";
        return RejectedRows + Errors.Count == 0 ? null : $"{RejectedRows} of {RejectedRows + Rows} rows rejected{first}";
    }
}
