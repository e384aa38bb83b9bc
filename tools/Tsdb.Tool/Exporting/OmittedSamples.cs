using System.Globalization;
using System.Text.Json;

namespace Tsdb.Tool.Exporting;

/// <summary>What the format of an export could not hold, as the server reports it. Immutable.</summary>
/// <param name="Histograms">Native histogram samples that are missing.</param>
/// <param name="HistogramMetrics">Some of their metrics.</param>
/// <param name="TruncatedTimestamps">Samples whose timestamps are finer than the format's.</param>
/// <param name="StalenessMarkers">Staleness markers that are missing.</param>
internal sealed record OmittedSamples(long Histograms, string[] HistogramMetrics, long TruncatedTimestamps, long StalenessMarkers)
{
    private const int MaxMetrics = 10;

    /// <summary>Nothing is omitted.</summary>
    public static OmittedSamples None { get; } = new(0, [], 0, 0);

    /// <summary>Series that are missing, or that an import would give other labels.</summary>
    public long InexpressibleSeries { get; init; }

    /// <summary>String fields that are missing. Not summed, because a batch of metrics does not select them all.</summary>
    public long StringFields { get; init; }

    /// <summary>Fields whose integers are rounded. Not summed either.</summary>
    public long RoundedFields { get; init; }

    /// <summary>Numeric fields whose names and types are missing. Not summed either.</summary>
    public long FieldSchemas { get; init; }

    /// <summary>Retention policies whose definitions are missing. Not summed either.</summary>
    public long RetentionPolicies { get; init; }

    /// <summary>Returns true if a table would lack columns or values after an import.</summary>
    public bool ChangesTables() => StringFields + RoundedFields + FieldSchemas > 0;

    /// <summary>Returns true if PromQL would miss values after an import.</summary>
    public bool LosesValues() => Histograms + InexpressibleSeries > 0;

    /// <summary>Reads the report of a response.</summary>
    public static OmittedSamples Of(HttpResponseMessage response) => response.Headers.TryGetValues("X-Tsdb-Omitted", out IEnumerable<string>? values)
        ? JsonSerializer.Deserialize<OmittedSamples>(values.First(), JsonSerializerOptions.Web)!
        : throw new HttpRequestException("The response lacks X-Tsdb-Omitted, so a loss would go unnoticed: check the server and any proxy.");

    /// <summary>The sum of two reports.</summary>
    public OmittedSamples Plus(OmittedSamples other) => new(
        Histograms + other.Histograms,
        [.. HistogramMetrics.Union(other.HistogramMetrics).Take(MaxMetrics)],
        TruncatedTimestamps + other.TruncatedTimestamps,
        StalenessMarkers + other.StalenessMarkers)
    {
        InexpressibleSeries = InexpressibleSeries + other.InexpressibleSeries,
    };

    /// <summary>A sentence for each kind of loss, and the remedy; none if nothing is omitted.</summary>
    public IEnumerable<string> Describe()
    {
        if (Histograms > 0)
        {
            yield return $"Native histogram samples omitted: {Text(Histograms)}. Metrics include: {string.Join(", ", HistogramMetrics)}";
        }

        if (TruncatedTimestamps > 0)
        {
            yield return $"Timestamps truncated to milliseconds: {Text(TruncatedTimestamps)}";
        }

        if (StalenessMarkers > 0)
        {
            yield return $"Staleness markers omitted: {Text(StalenessMarkers)}";
        }

        if (InexpressibleSeries > 0)
        {
            yield return $"Series with CRLF in a label value, or a label name that cannot be a column: {Text(InexpressibleSeries)}";
        }

        if (Histograms + TruncatedTimestamps + StalenessMarkers + InexpressibleSeries > 0)
        {
            yield return "For a lossless export, use --format json.";
        }
    }

    private static string Text(long count) => count.ToString("N0", CultureInfo.InvariantCulture);
}
