using System.Globalization;
using System.Text.Json;
using System.Xml;
using NodaTime;
using NodaTime.Text;
using Tsdb.Model.Schema;
using Tsdb.Query.Syntax;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;
using Tsdb.Testing.Influx;

namespace Tsdb.Sql.Tests;

public sealed class RecordedCaseTests
{
    [Test]
    public async Task Query_InEachMode_HasTheRecordedNamesTypesAndRows([Values] bool isCompacted)
    {
        await using TestDatabase test = await TestDatabase.OpenAsync(RecordedCases.Lines);
        if (isCompacted)
        {
            await test.Database.CompactAsync();
        }

        IEnumerable<string> FaultsOf(JsonElement recorded) =>
            from mode in TestDatabase.Modes
            let fault = Judge(test, recorded, mode)
            where fault is not null
            select $"{recorded.GetProperty("id")} {TestDatabase.NameOf(mode)}: {fault}\n    {RecordedCases.QueryOf(recorded)}";
        string[] faults = [.. RecordedCases.All.SelectMany(recorded => FaultsOf(recorded).Take(1))];

        Assert.That(RecordedCases.All, Is.Not.Empty);
        Assert.That(faults, Has.Length.Zero, string.Join('\n', faults));
    }

    private static string? Judge(TestDatabase test, JsonElement recorded, SqlRequest mode)
    {
        bool mustFail = recorded.TryGetProperty("error", out JsonElement word);
        try
        {
            Answer answer = test.Query(RecordedCases.QueryOf(recorded), mode with { Values = name => Parameter(recorded, name) });
            return mustFail ? "expected an error" : Difference(recorded, answer);
        }
        catch (Exception error) when (error is QuerySyntaxException or StatementException)
        {
            bool isRight = mustFail ? error.Message.Contains($"{word}", StringComparison.OrdinalIgnoreCase) : recorded.TryGetProperty("optional", out _);
            return isRight ? null : error.Message;
        }
        catch (Exception error)
        {
            return error.ToString();
        }
    }

    private static string? Difference(JsonElement recorded, Answer answer)
    {
        string[] types = RecordedSqlCases.ExpectedTypes($"{recorded.GetProperty("id")}", recorded.GetProperty("types").Deserialize<string[]>()!);
        string?[] names = recorded.GetProperty("columns").Deserialize<string?[]>()!;
        string expected = string.Join(", ", names.Select((name, i) => $"{name ?? answer.Columns.ElementAtOrDefault(i)?.Name} {types[i]}"));
        string got = string.Join(", ", answer.Columns.Select(column => $"{column.Name} {NameOf(column.Type)}"));
        if (expected != got)
        {
            return $"expected the columns {expected}, got {got}";
        }

        List<object?[]> rows = [.. recorded.GetProperty("rows").EnumerateArray().Select(row => row.EnumerateArray().Zip(types, Cell).ToArray())];
        return answer.DifferenceFrom(rows, recorded.GetProperty("ordered").GetBoolean());
    }

    private static string NameOf(SqlType type) => type.Kind switch
    {
        SqlKind.Boolean => "bool",
        SqlKind.Float64 => "double",
        SqlKind.Text => "string",
        _ => $"{type.Kind.ToString().ToLowerInvariant()} {type.ZoneName}".TrimEnd(),
    };

    private static object? Cell(JsonElement cell, string type) => type switch
    {
        _ when cell.ValueKind == JsonValueKind.Null => null,
        "bool" => cell.GetBoolean(),
        "int64" => cell.GetInt64(),
        "uint64" => cell.GetUInt64(),
        "double" => cell.GetDouble(),
        "string" => cell.GetString(),
        "date" => Answer.Date.Of(DateOnly.Parse(cell.GetString()!, CultureInfo.InvariantCulture)),
        "duration" => new Answer.Duration(XmlConvert.ToTimeSpan(cell.GetString()!).Ticks * TimeSpan.NanosecondsPerTick),
        "timestamp" => Timestamp($"{cell}Z"),
        _ => Timestamp($"{cell}"),
    };

    private static Answer.Timestamp Timestamp(string text) =>
        new((OffsetDateTimePattern.Rfc3339.Parse(text).Value.ToInstant() - NodaConstants.UnixEpoch).ToInt64Nanoseconds());

    private static BoundScalar? Parameter(JsonElement recorded, string name)
    {
        if (!recorded.TryGetProperty("params", out JsonElement values) || !values.TryGetProperty(name, out JsonElement value))
        {
            return null;
        }

        return new BoundScalar(value.ValueKind switch
        {
            JsonValueKind.String => FieldValue.From(value.GetString()),
            JsonValueKind.Number => value.TryGetInt64(out long integer) ? FieldValue.From(integer) : FieldValue.From(value.GetDouble()),
            _ => FieldValue.From(value.GetBoolean()),
        });
    }
}
