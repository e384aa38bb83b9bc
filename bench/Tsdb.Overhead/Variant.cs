namespace Tsdb.Overhead;

/// <summary>How the measured application records its metrics.</summary>
internal enum Variant
{
    /// <summary>OpenTelemetry's SDK without a reader, which listens to no instrument.</summary>
    NoReader,

    /// <summary>The SDK with the instruments and interval of <see cref="Tsdb"/>, and an exporter that discards everything.</summary>
    Discarding,

    /// <summary><c>AddTsdbMetrics</c> and <c>MapTsdb</c> with their defaults.</summary>
    Tsdb,
}
