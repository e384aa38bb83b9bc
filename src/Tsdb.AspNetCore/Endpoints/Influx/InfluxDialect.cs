using Tsdb.AspNetCore.Endpoints.Documentation;
using Tsdb.Ingest.LineProtocol;

namespace Tsdb.AspNetCore.Endpoints.Influx;

/// <summary>The differences between the write endpoints of InfluxDB 1, 2 and 3. Immutable.</summary>
internal sealed record InfluxDialect
{
    private const string StoredAsLabel = "Stored as the label db, except for tsdb, unless Write:AddDatabaseLabel or an older data directory disables that.";
    private const string DetectedByDefault = "Default: detected from the first timestamp (Write:DetectPrecision).";

    /// <summary>Parses a precision; false if the dialect does not support it.</summary>
    public delegate bool PrecisionParser(string? text, out LineProtocolPrecision precision);

    /// <summary>InfluxDB 1: <c>POST /write</c>.</summary>
    public static InfluxDialect V1 { get; } = new()
    {
        Path = "/write",
        Name = "InfluxDB 1",
        Errors = InfluxErrorForm.V1,
        TryParsePrecision = LineProtocolPrecisions.TryParseV1,
        Precisions = LineProtocolPrecisions.V1Spellings,
        NamesFirstLine = false,
        Parameters =
        [
            new("precision", $"The timestamp unit: n, ns, u, us, µ, ms, s, m or h. {DetectedByDefault}"),
            new("db", $"The database. {StoredAsLabel}"),
            new("rp", "The retention policy, which need not exist yet. Default: the default policy of the database."),
            new("separate", "true to give the database its own series, in an application whose older data directory shares them."),
            new("batch", "Up to 16 random hexadecimal digits, with which the .NET client has the records of a request stored once, however often it is sent."),
            new("consistency", "Accepted and ignored."),
            new("u", "Accepted and ignored."),
            new("p", "Accepted and ignored."),
            ExtraLabelParameter.Documented,
            DocumentedParameters.Duplicates,
            DocumentedParameters.Durability,
        ],
    };

    /// <summary>InfluxDB 2: <c>POST /api/v2/write</c>.</summary>
    public static InfluxDialect V2 { get; } = new()
    {
        Path = "/api/v2/write",
        Name = "InfluxDB 2",
        Errors = InfluxErrorForm.V2,
        TryParsePrecision = LineProtocolPrecisions.TryParseV2,
        Precisions = LineProtocolPrecisions.V2Spellings,
        NamesFirstLine = true,
        Parameters =
        [
            new("precision", $"The timestamp unit: ns, us, ms or s. {DetectedByDefault}"),
            new("org", "Accepted and ignored."),
            new("orgID", "Accepted and ignored."),
            new("bucket", $"The database, or database/policy. {StoredAsLabel}"),
            ExtraLabelParameter.Documented,
            DocumentedParameters.Duplicates,
            DocumentedParameters.Durability,
        ],
    };

    /// <summary>InfluxDB 3: <c>POST /api/v3/write_lp</c>.</summary>
    public static InfluxDialect V3 { get; } = new()
    {
        Path = "/api/v3/write_lp",
        Name = "InfluxDB 3",
        Errors = InfluxErrorForm.V1,
        TryParsePrecision = TryParseV3Precision,
        Precisions = "auto, second, millisecond, microsecond or nanosecond",
        NamesFirstLine = false,
        ListsRejectedLines = true,
        HasWriteModes = true,
        Parameters =
        [
            new("precision", $"The timestamp unit: auto, second, millisecond, microsecond or nanosecond. {DetectedByDefault}"),
            new("db", $"The database. {StoredAsLabel}"),
            new(AcceptPartialName, "false to write nothing if any line is rejected. Default: true."),
            new(NoSyncName, "true to respond before fsync, if the setting Write:AllowWeakerDurability allows it."),
            ExtraLabelParameter.Documented,
            DocumentedParameters.Duplicates,
            DocumentedParameters.Durability,
        ],
    };

    /// <summary>The InfluxDB 3 parameter that allows partial writes.</summary>
    public const string AcceptPartialName = "accept_partial";

    /// <summary>The InfluxDB 3 parameter that skips waiting for fsync.</summary>
    public const string NoSyncName = "no_sync";

    /// <summary>The endpoint's path.</summary>
    public required string Path { get; init; }

    /// <summary>The display name.</summary>
    public required string Name { get; init; }

    /// <summary>The format of error responses.</summary>
    public required InfluxErrorForm Errors { get; init; }

    /// <summary>Parses the <c>precision</c> parameter.</summary>
    public required PrecisionParser TryParsePrecision { get; init; }

    /// <summary>The supported precisions, for error messages.</summary>
    public required string Precisions { get; init; }

    /// <summary>Whether a partial-write response includes the number of the first rejected line.</summary>
    public required bool NamesFirstLine { get; init; }

    /// <summary>Whether a partial-write response lists the rejected lines as <c>data</c>.</summary>
    public bool ListsRejectedLines { get; init; }

    /// <summary>Whether all-or-nothing and no-sync writes are supported.</summary>
    public bool HasWriteModes { get; init; }

    /// <summary>The parameters, for the API document.</summary>
    public required DocumentedParameter[] Parameters { get; init; }

    private static bool TryParseV3Precision(string? text, out LineProtocolPrecision precision) => LineProtocolPrecisions.TryParseV2(
        text switch
        {
            "auto" => "",
            "second" => "s",
            "millisecond" => "ms",
            "microsecond" => "us",
            "nanosecond" => "ns",
            _ => text,
        },
        out precision);
}
