using Tsdb.Model.Histograms;

namespace Tsdb.Model.Reading;

/// <summary>Reads the histogram samples of one series in time order, one by one: <c>while (reader.MoveNext()) reader.Read()</c>.</summary>
/// <remarks>
/// Samples come with strictly ascending timestamps, each timestamp once (the last write wins), all within the selection's range. Used by one thread.
/// </remarks>
public interface IHistogramReader
{
    /// <summary>Advances to the next sample; returns false at the end.</summary>
    /// <exception cref="Errors.CorruptionException">The stored data is corrupt.</exception>
    bool MoveNext();

    /// <summary>The current sample's time in nanoseconds.</summary>
    long TimestampNs { get; }

    /// <summary>The current histogram in the form of <see cref="HistogramCodec"/>, valid until the next <see cref="MoveNext"/>.</summary>
    ReadOnlySpan<byte> Encoded { get; }

    /// <summary>When the counters of the current histogram began to count, in nanoseconds; 0 when that is unknown, as it is to most sources.</summary>
    long StartTimestampNs => 0;

    /// <summary>
    /// The series' histogram just before the first one that <see cref="MoveNext"/> comes to, encoded; empty when there is none, or none at hand. Valid
    /// while that first one is the current one.
    /// </summary>
    ReadOnlySpan<byte> Preceding => [];

    /// <summary>Decodes the current histogram.</summary>
    /// <exception cref="Errors.CorruptionException">The stored bytes are no histogram.</exception>
    NativeHistogram Read();
}
