using System.Globalization;
using System.Text.Json;
using Tsdb.Model.Time;

namespace Tsdb.Server.Tests.Conformance;

/// <summary>One case from the line protocol conformance data, as an HTTP request and its expected result.</summary>
internal sealed class LineProtocolCase
{
    private readonly JsonElement _case;

    private LineProtocolCase(JsonElement element, int number)
    {
        _case = element;
        Number = number.ToString(CultureInfo.InvariantCulture);
        IsRejected = element.TryGetProperty("error", out _);
    }

    /// <summary>The case's unique number. It is sent as the database name, so the <c>db</c> label identifies the case that wrote a sample.</summary>
    public string Number { get; }

    /// <summary>True if the corpus expects the text to be rejected.</summary>
    public bool IsRejected { get; }

    /// <summary>
    /// True if the corpus rejects the text but the server deliberately accepts it, because real files contain it: tags without a value, leading tabs, and
    /// arbitrary bytes in comments.
    /// </summary>
    public bool IsDeliberatelyAccepted =>
        IsRejected && (_case.GetProperty("error").GetProperty("class").GetString() is "missing-tag-value" or "bad-comment" || Body[0] == '\t');

    public byte[] Body => _case.TryGetProperty("text", out JsonElement text)
        ? System.Text.Encoding.UTF8.GetBytes(text.GetString()!)
        : _case.GetProperty("text_b64").GetBytesFromBase64();

    /// <summary>The request path. Cases alternate between the v1 and v2 write endpoints.</summary>
    public string Path
    {
        get
        {
            string precision = _case.GetProperty("precision").GetString()!;
            return Number[^1] % 2 == 0 ? $"/write?precision={precision}&db={Number}" : $"/api/v2/write?precision={precision}&bucket={Number}";
        }
    }

    private IEnumerable<JsonElement> Points => IsRejected ? [] : _case.GetProperty("points").EnumerateArray();

    /// <summary>Reads all cases from a conformance data file, numbering them from <paramref name="firstNumber"/>.</summary>
    public static IEnumerable<LineProtocolCase> Read(string directory, string file, int firstNumber) => File
        .ReadLines(System.IO.Path.Combine(directory, "lineprotocol", file))
        .Select((line, i) => new LineProtocolCase(JsonElement.Parse(line), firstNumber + i));

    /// <summary>Returns the samples expected after the write. The time is null if the server assigns the timestamp.</summary>
    public IEnumerable<(string Series, double Value, long? TimeMs)> Samples()
    {
        var last = new Dictionary<(string, string), (string, double, long?)>();
        foreach (JsonElement point in Points)
        {
            string time = point.GetProperty("time").GetString()!;
            foreach (JsonElement field in point.GetProperty("fields").EnumerateArray())
            {
                if (Value(field[1].EnumerateObject().Single()) is double value)
                {
                    string series = SeriesKey.Of(Labels(point, Text(field[0])));
                    last[(series, time)] = (series, value, TimeMs(time)); // for a duplicate field, the last value wins
                }
            }
        }

        return last.Values;
    }

    private IEnumerable<(string Name, string Value)> Labels(JsonElement point, string field)
    {
        string measurement = Text(point.GetProperty("name"));
        yield return ("__name__", measurement == "prometheus" && field != "value" ? field : field == "value" ? measurement : $"{measurement}_{field}");
        foreach (JsonElement tag in point.GetProperty("tags").EnumerateArray())
        {
            yield return (Text(tag[0]) is "db" ? "exported_db" : Text(tag[0]), Text(tag[1]));
        }

        yield return ("db", Number);
    }

    // Returns null for the corpus's default time, for which the server uses its own clock.
    private long? TimeMs(string time)
    {
        long timestampNs = long.Parse(time, CultureInfo.InvariantCulture);
        JsonElement given = _case.GetProperty("default_time");
        long defaultNs = given.ValueKind == JsonValueKind.Number ? given.GetInt64() : long.Parse(given.GetString()!, CultureInfo.InvariantCulture);
        long unitNs = _case.GetProperty("precision").GetString() switch
        {
            "s" => Timestamps.NsPerSecond,
            "ms" => Timestamps.NsPerMillisecond,
            "us" => 1000,
            _ => 1,
        };
        return timestampNs <= defaultNs && defaultNs - timestampNs < unitNs ? null : Timestamps.ToMilliseconds(timestampNs);
    }

    private static double? Value(JsonProperty value) => value.Name switch
    {
        "float" => value.Value.GetDouble(),
        "int" => long.Parse(value.Value.GetString()!, CultureInfo.InvariantCulture),
        "uint" => ulong.Parse(value.Value.GetString()!, CultureInfo.InvariantCulture),
        "bool" => value.Value.GetBoolean() ? 1 : 0,
        _ => null, // PromQL does not see strings
    };

    private static string Text(JsonElement text) =>
        text.ValueKind == JsonValueKind.String ? text.GetString()! : System.Text.Encoding.UTF8.GetString(text.GetProperty("b64").GetBytesFromBase64());
}
