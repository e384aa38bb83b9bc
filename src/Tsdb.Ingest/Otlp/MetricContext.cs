namespace Tsdb.Ingest.Otlp;

/// <summary>The metric being read and its resource. Borrowed from the request.</summary>
internal readonly ref struct MetricContext(ReadOnlySpan<byte> resource, MetricMessage metric, ulong node)
{
    /// <summary>The Resource message, which describes the sender.</summary>
    public readonly ReadOnlySpan<byte> Resource = resource;

    /// <summary>The metric.</summary>
    public readonly MetricMessage Metric = metric;

    /// <summary>Where the series of its points are in the <see cref="SeriesTree"/>.</summary>
    public readonly ulong Node = node;
}
