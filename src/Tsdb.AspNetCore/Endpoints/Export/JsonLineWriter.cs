using Tsdb.Embedded.JsonWriting;
using Tsdb.Model.Time;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>JSON lines as a format of exports.</summary>
/// <param name="values">How values are written, and whether the export is lossless.</param>
internal sealed class JsonLineWriter(JsonValues values) : JsonLineText(values), ISampleWriter
{
    /// <summary>The content type that VictoriaMetrics uses.</summary>
    public const string Type = "application/stream+json";

    /// <inheritdoc/>
    public string ContentType => Type;

    /// <inheritdoc/>
    public bool WritesMarkers { get; init; }

    /// <inheritdoc/>
    public long ResolutionNs => IsLossless ? 1 : Timestamps.NsPerMillisecond;

    /// <inheritdoc/>
    public void WriteTyped(JsonText output, long timestampNs, ReadOnlySpan<byte> line)
    {
        output.Raw(line);
        output.Raw("\n"u8);
    }
}
