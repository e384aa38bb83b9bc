using Tsdb.Ingest.Writing;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;

namespace Tsdb.Ingest.Otlp;

/// <summary>The operations that running totals need of a sample type.</summary>
/// <typeparam name="T">The sample type.</typeparam>
internal interface ITotalKind<T>
{
    /// <summary>Adds two values; false if they are incompatible.</summary>
    bool TryAdd(T total, T delta, out T sum);

    /// <summary>The total before a first delta.</summary>
    T ZeroOf(T delta);

    /// <summary>The number that grows with each delta: a float itself, or a histogram's count.</summary>
    double AmountOf(T value);

    /// <summary>How many numbers a value holds.</summary>
    int SizeOf(T value);

    /// <summary>Returns true for a staleness marker.</summary>
    bool IsStale(T value);

    /// <summary>Reads the samples of this type from a cursor's current series, in order.</summary>
    IEnumerable<(long TimeMs, T Total)> Read(ISeriesCursor cursor);

    /// <summary>Adds a sample to the sink's batch.</summary>
    void Write(SampleSink sink, SeriesHandle series, long timeMs, T value);
}
