using Tsdb.Model.Histograms;

namespace Tsdb.Model.Reading;

/// <summary>An empty histogram reader. Thread-safe.</summary>
internal sealed class NoHistograms : IHistogramReader
{
    public static readonly NoHistograms Instance = new();

    /// <inheritdoc/>
    public long TimestampNs => throw new InvalidOperationException("There is no current histogram.");

    /// <inheritdoc/>
    public ReadOnlySpan<byte> Encoded => [];

    /// <inheritdoc/>
    public bool MoveNext() => false;

    /// <inheritdoc/>
    public NativeHistogram Read() => throw new InvalidOperationException("There is no current histogram.");
}
