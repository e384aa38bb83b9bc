namespace Tsdb.Differential.Tests.Data;

/// <summary>The kind of a metric's values, which determines the queries generated for it.</summary>
internal enum MetricKind
{
    /// <summary>Increases, with occasional resets.</summary>
    Counter,

    /// <summary>Arbitrary values, distinct across series.</summary>
    Gauge,

    /// <summary>Small integers, often equal.</summary>
    Integer,

    /// <summary>Extreme floating-point values.</summary>
    Extreme,

    /// <summary>The buckets of a classic histogram.</summary>
    Buckets,

    /// <summary>Always 1; the information is in the labels.</summary>
    Info,
}
