using System.Net;
using Tsdb.Client.Transport;
using Tsdb.Model.Labels;
using Tsdb.Model.Records;
using Tsdb.Model.Schema;
using Map = System.Collections.Generic.Dictionary<string, object?>;

namespace Tsdb.Client.Reading;

/// <summary>The request and response of <c>/query</c>. The response is MessagePack, because in JSON the float 2 looks like an integer.</summary>
internal static class InfluxStatements
{
    public static ApiRequest Request(string query, Dictionary<string, BoundValue>? values, string? database, bool isStreamed)
    {
        string? json = values is null ? null : ParameterJson.Of(values);
        var request = ApiRequest.Post(
            "influxql", "query",
            ("q", query), ("db", database ?? SchemaNames.DefaultDatabase), ("epoch", "ns"), ("params", json), ("chunked", isStreamed ? "true" : null),
            ("hints", "true"));
        return request with { Accept = "application/x-msgpack", IsInflux = true, IsStreamed = isStreamed };
    }

    /// <summary>Reads a response body, and puts the client's own warnings first.</summary>
    /// <exception cref="TsdbRequestException">A statement failed.</exception>
    public static TsdbTableResult Result(byte[] body, IReadOnlyList<string> warnings)
    {
        Map[] statements = Statements(body);
        return new TsdbTableResult(
            [.. statements.SelectMany((statement, index) => Items<Map>(statement, "series").Select(series => Table(index, series)))],
            [.. warnings, .. Warnings(statements)])
        {
            Hints = Hints(statements),
        };
    }

    /// <summary>Reads a document of a chunked response, and whether its statement continues in the next.</summary>
    /// <exception cref="TsdbRequestException">The statement failed.</exception>
    public static (RecordPart Part, bool Continues) Part(byte[] document)
    {
        Map[] statements = Statements(document);
        IEnumerable<RecordTable> tables = statements.SelectMany(statement => Items<Map>(statement, "series")).Select(series =>
            new RecordTable([.. Tags(series)], [.. Items<string>(series, "columns")], Items<object?[]>(series, "values")));
        string[] warnings = Warnings(statements);
        ColumnWarning[] ofColumns = [.. warnings.Select(ColumnWarning.Parse).OfType<ColumnWarning>()];
        return (new RecordPart([.. tables], warnings) { Hints = Hints(statements), ColumnWarnings = ofColumns }, statements[^1].ContainsKey("partial"));
    }

    private static Map[] Statements(byte[] body)
    {
        Map[] statements = [.. Items<Map>(MessagePack.Decode(body) as Map ?? throw new FormatException("Expected a MessagePack map."), "results")];
        return statements.FirstOrDefault(statement => statement.ContainsKey("error")) is { } failed
            ? throw new TsdbRequestException($"{failed["error"]}", HttpStatusCode.OK)
            : statements;
    }

    private static string[] Hints(Map[] statements) => [.. Messages(statements)[true]];

    private static string[] Warnings(Map[] statements) => [.. Messages(statements)[false]];

    // By whether they are hints.
    private static ILookup<bool, string> Messages(Map[] statements) => statements
        .SelectMany(statement => Items<Map>(statement, "messages"))
        .ToLookup(message => message["level"] is "info", message => $"{message["text"]}");

    private static IEnumerable<Label> Tags(Map series) => (series.GetValueOrDefault("tags") as Map ?? []).Select(tag => new Label(tag.Key, $"{tag.Value}"));

    private static TsdbTable Table(int statement, Map series)
    {
        string[] columns = [.. Items<string>(series, "columns")];
        return new TsdbTable
        {
            Statement = statement,
            Name = $"{series.GetValueOrDefault("name")}",
            Tags = LabelSet.Of([.. Tags(series).Select(tag => (tag.Name, tag.Value))]),
            Columns = columns,
            Rows = [.. Items<object?[]>(series, "values").Select(row => row.Select((cell, column) => TsdbTable.CellOf(cell, columns, column)).ToArray())],
        };
    }

    private static IEnumerable<T> Items<T>(Map parent, string name) => (parent.GetValueOrDefault(name) as object?[] ?? []).Cast<T>();
}
