using Tsdb.Model.Histograms;

namespace Tsdb.Model.Reading;

/// <summary>Reads the histogram samples of one series in time order, one by one: <c>while (reader.MoveNext()) reader.Read()</c>.</summary>
/// <remarks>Timestamps are strictly ascending, deduplicated (the last write wins) and within the selection's range. Not thread-safe.</remarks>
internal interface IHistogramReader
{
    /// <summary>Advances to the next sample; returns false at the end.</summary>
    /// <exception cref="Errors.CorruptionException">The stored data is corrupt.</exception>
    bool MoveNext();

    /// <summary>The current sample's time in nanoseconds.</summary>
    long TimestampNs { get; }

    /// <summary>The current histogram in the form of <see cref="HistogramCodec"/>, valid until the next <see cref="MoveNext"/>.</summary>
    ReadOnlySpan<byte> Encoded { get; }

    /// <summary>
    /// The encoded histogram that precedes the first one returned by <see cref="MoveNext"/>; empty if there is none or it is unavailable. Valid only while the
    /// reader is on that first sample.
    /// </summary>
    ReadOnlySpan<byte> Preceding => [];

    /// <summary>Decodes the current histogram.</summary>
    /// <exception cref="Errors.CorruptionException">The stored bytes are not a valid histogram.</exception>
    NativeHistogram Read();

    /// <summary>The <see cref="Schema.ShadowedIntegers">integer beneath</see> the current string; mostly empty. A copy of the sample writes it first.</summary>
    internal ReadOnlySpan<byte> ShadowedInteger => [];

    /// <summary>Reads the same samples in runs, in place of <see cref="MoveNext"/>; null if the source has no runs.</summary>
    internal IOpaqueRunReader? Runs => null;
}
