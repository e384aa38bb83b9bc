using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Tsdb.Model.Text;

namespace Tsdb.AspNetCore.Dashboards;

/// <summary>A valid dashboard, read from this server's format or from Grafana's.</summary>
/// <param name="Dashboard">The dashboard.</param>
/// <param name="Skipped">Describes each part of a Grafana dashboard that was left out or changed.</param>
internal sealed partial record DashboardDocument(Dashboard Dashboard, IReadOnlyList<string> Skipped)
{
    /// <summary>The maximum length of a document. Grafana's are about 10 times as long as their conversion.</summary>
    public const int MaxBytes = 4 << 20;

    // Queries are full of quotes and operators, which the default encoder would write as \u0022.
    private static readonly StoredJson Format = new(new JsonSerializerOptions(StoredJson.Default.Options)
    {
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });

    /// <summary>Returns the stored form.</summary>
    public string ToJson() => JsonSerializer.Serialize(Dashboard, Format.Dashboard);

    /// <summary>Reads the result of <see cref="ToJson"/>.</summary>
    /// <exception cref="DashboardException">A later release has stored it in a newer format.</exception>
    public static DashboardDocument OfStored(string id, string json)
    {
        using var parsed = JsonDocument.Parse(json);
        return parsed.RootElement.Member("formatVersion").Number() is > Dashboard.CurrentFormat and var version
            ? throw new DashboardException($"The dashboard {id} has the format version {version}; this release reads up to {Dashboard.CurrentFormat}.")
            : new(parsed.Deserialize(Format.Dashboard)!, []);
    }

    /// <summary>Reads UTF-8, or UTF-16 with a byte order mark, which is what Windows PowerShell redirects to a file.</summary>
    /// <exception cref="DashboardException">It is not a valid dashboard.</exception>
    public static DashboardDocument Parse(ReadOnlyMemory<byte> bytes)
    {
        ReadOnlyMemory<byte> utf8 = Encoding.UTF8.GetBytes(Decode(bytes.Span));
        try
        {
            using var json = JsonDocument.Parse(utf8);
            JsonElement version = json.RootElement.Member("formatVersion");
            DashboardDocument document = version.ValueKind == JsonValueKind.Undefined ? GrafanaDashboard.Convert(json.RootElement)
                : version.Number() is >= 1 and <= Dashboard.CurrentFormat ? new(JsonSerializer.Deserialize(utf8.Span, Format.Dashboard)!, [])
                : throw new DashboardException($"formatVersion: this version reads only 1 to {Dashboard.CurrentFormat}.");
            DashboardRules.Check(document.Dashboard);
            return document with { Dashboard = document.Dashboard with { FormatVersion = Dashboard.CurrentFormat } };
        }
        catch (JsonException error)
        {
            string reason = utf8.Span.Trim(" \t\r\n"u8).IsEmpty
                ? "The text is empty. Expected the JSON of a dashboard."
                : Internals().Replace(error.Message, "").Replace(".NET member contained in type", "member of", StringComparison.Ordinal);
            string path = error.Path is { Length: > 2 } ? $" ({error.Path[2..]})" : "";
            throw new DashboardException($"line {error.LineNumber + 1}, column {error.BytePositionInLine + 1}{path}: {reason}");
        }
        catch (InvalidOperationException error) // the parser does not check the escapes of surrogates
        {
            throw new DashboardException($"A string is not valid Unicode: {error.Message}");
        }
    }

    private static string Decode(ReadOnlySpan<byte> bytes)
    {
        try
        {
            return FileText.Decode(bytes);
        }
        catch (InvalidDataException error)
        {
            throw new DashboardException($"The dashboard cannot be read: {error.Message}. Save it as UTF-8.");
        }
    }

    [GeneratedRegex(@" (Path: \$|LineNumber: ).*| Consider updating .*| Change the reader options\.|Tsdb\.AspNetCore\.Dashboards\.|System\.(\w+\.)*")]
    private static partial Regex Internals();

    [JsonSourceGenerationOptions(
        PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        AllowDuplicateProperties = false,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true)]
    [JsonSerializable(typeof(Dashboard))]
    private sealed partial class StoredJson : JsonSerializerContext;
}
