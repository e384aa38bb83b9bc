using System.Text.RegularExpressions;
using System.Web;
using Tsdb.Import;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.Tool.Sending;

/// <summary>Where lines are posted to: a write endpoint with the parameters that its user did not state.</summary>
/// <param name="baseUri">The server, which may have a path prefix, or the full address of a write endpoint; a server gets the v2 endpoint.</param>
internal sealed partial class WriteAddress(Uri baseUri)
{
    private const string V1 = "/write";
    private const string V2 = "/api/v2/write";
    private const string Import = "/api/v1/import";

    /// <summary>A unit as the value of a parameter.</summary>
    public static string FormatUnit(LineProtocolPrecision unit) => unit switch
    {
        LineProtocolPrecision.Microseconds => "us",
        LineProtocolPrecision.Milliseconds => "ms",
        LineProtocolPrecision.Seconds => "s",
        LineProtocolPrecision.Minutes => "m",
        LineProtocolPrecision.Hours => "h",
        _ => "ns",
    };

    /// <summary>The address itself if it is that of an endpoint, and otherwise this endpoint of its server.</summary>
    public Uri OrDefault(string endpoint) => Endpoint().IsMatch(baseUri.AbsolutePath) ? baseUri : OfServer(endpoint).Uri;

    /// <summary>The address for lines of some origin.</summary>
    public Uri For(ChunkOrigin? origin)
    {
        // The lines of a table are converted, so a format or unit in the address does not apply to them.
        return origin is { SourceLines: not null } ? new WriteAddress(WithoutFormat()).ForLines(origin)
            : origin?.Format is { } format ? For(format, origin.Parameters)
            : ForLines(origin);
    }

    /// <summary>The rule that the address states; null for none.</summary>
    public string? Duplicates => HttpUtility.ParseQueryString(baseUri.Query)[RuleChoice.Parameter];

    /// <summary>The tags that the server adds to each line.</summary>
    public IEnumerable<Label> ExtraTags =>
        from name in (string[])["extra_label", "extra_label[]"]
        from tag in HttpUtility.ParseQueryString(baseUri.Query).GetValues(name) ?? []
        let parts = tag.Split('=', 2)
        select new Label(parts[0], parts.ElementAtOrDefault(1) ?? "");

    /// <summary>True if the address has the parameter <c>db</c>.</summary>
    public bool NamesDatabase => HttpUtility.ParseQueryString(baseUri.Query)[ImportParameters.Database] is { Length: > 0 };

    /// <summary>The address of another route, with the database, retention policy and credentials of this one.</summary>
    public Uri ForReading(string path)
    {
        UriBuilder address = OfServer($"/{path}");
        address.Query = string.Join('&', baseUri.Query.TrimStart('?').Split('&').Where(parameter => parameter.Split('=')[0] is "db" or "rp" or "u" or "p"));
        return address.Uri;
    }

    /// <summary>The address of another route, for the database and retention policy that the lines of a request go to.</summary>
    public Uri Beside(string path, ImportRequest request, params (string Name, string Value)[] parameters)
    {
        var address = new UriBuilder(ForReading(path));
        string[] bucket = HttpUtility.ParseQueryString(baseUri.Query)["bucket"]?.Split('/', 2) ?? [];
        Add(address, ImportParameters.Database, bucket.FirstOrDefault() ?? request.Database ?? SchemaNames.DefaultDatabase);
        if ((bucket.ElementAtOrDefault(1) ?? request.RetentionPolicy) is { Length: > 0 } policy)
        {
            Add(address, ImportParameters.RetentionPolicy, policy);
        }

        Array.ForEach(parameters, parameter => Add(address, parameter.Name, parameter.Value));
        return address.Uri;
    }

    /// <summary>The address that checks the lines of a table, with the tags and the rule that their write will have.</summary>
    public Uri ForCheck(TableRequest request)
    {
        (string, string)[] rule = request.Import.Duplicates is { } stated ? [(RuleChoice.Parameter, RuleChoice.NameOf(stated))] : [];
        var address = new UriBuilder(Beside("api/v1/import/table/check", request.Import, [(TableRequest.MeasurementParameter, request.Measurement), .. rule]));
        address.Query += string.Concat(ExtraTags.Select(tag => $"&extra_label={Uri.EscapeDataString($"{tag.Name}={tag.Value}")}"));
        return address.Uri;
    }

    private Uri ForLines(ChunkOrigin? origin)
    {
        LineProtocolPrecision unit = origin?.Unit ?? LineProtocolPrecision.Nanoseconds;
        bool isOnlyV1 = unit is LineProtocolPrecision.Minutes or LineProtocolPrecision.Hours || origin?.Policy is not null;
        var address = new UriBuilder(OrDefault(isOnlyV1 ? V1 : V2));
        bool isV2 = address.Path.EndsWith(V2, StringComparison.Ordinal);
        Add(address, "precision", unit == LineProtocolPrecision.Microseconds && !isV2 ? "u" : FormatUnit(unit));
        if (origin?.Database is { Length: > 0 } database && HttpUtility.ParseQueryString(baseUri.Query)[isV2 ? "db" : "bucket"] is null)
        {
            Add(address, isV2 ? "bucket" : "db", database);
        }

        if (origin?.Policy is { } policy)
        {
            Add(address, ImportParameters.RetentionPolicy, policy);
        }

        if (origin is not null && origin.Rules != default)
        {
            Add(address, RuleChoice.Parameter, $"{origin.Rules}");
        }

        return address.Uri;
    }

    private Uri For(ImportFormat format, IReadOnlyDictionary<string, string> parameters)
    {
        string path = format switch
        {
            ImportFormat.PrometheusText or ImportFormat.OpenMetrics => "/api/v1/import/prometheus",
            ImportFormat.Csv => "/api/v1/import/csv",
            _ => Import,
        };
        var address = new UriBuilder(OrDefault(path));
        foreach ((string name, string value) in parameters)
        {
            Add(address, name, value);
        }

        return address.Uri;
    }

    private UriBuilder OfServer(string route) => new(baseUri) { Path = Endpoint().Replace(baseUri.AbsolutePath, "").TrimEnd('/') + route };

    // Removes the stated unit and rule, and replaces an import endpoint.
    private Uri WithoutFormat()
    {
        var address = new UriBuilder(baseUri);
        address.Query = string.Join(
            '&', address.Query.TrimStart('?').Split('&').Where(one => one.Split('=')[0] is not (ImportParameters.Precision or RuleChoice.Parameter)));
        address.Path = address.Path.IndexOf(Import, StringComparison.Ordinal) is >= 0 and int at ? address.Path[..at] + V1 : address.Path;
        return address.Uri;
    }

    private static void Add(UriBuilder address, string name, string value)
    {
        string[] existing = address.Query.TrimStart('?').Split('&', StringSplitOptions.RemoveEmptyEntries);
        if (!existing.Any(parameter => parameter.Split('=')[0] == name))
        {
            address.Query = string.Join('&', [.. existing, $"{name}={Uri.EscapeDataString(value)}"]);
        }
    }

    [GeneratedRegex(@"(/api/v\d/(write(_lp)?|import(/\w+)?)|/write)/?$")]
    private static partial Regex Endpoint();
}
