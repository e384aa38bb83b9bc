using Tsdb.Storage.State;
using Tsdb.Storage.Tombstones;

namespace Tsdb.Storage.Sending;

/// <summary>Collects the samples that a sender reads from the WAL.</summary>
/// <typeparam name="TSeries">What the sender keeps for each series.</typeparam>
internal interface ISampleSink<TSeries>
    where TSeries : class
{
    /// <summary>True to stop reading at the end of the current write.</summary>
    bool IsFull { get; }

    /// <summary>Returns null for a series that is not sent.</summary>
    TSeries? SeriesOf(ReadOnlySpan<byte> storedLabels);

    void Add(TSeries series, long timestampNs, double value);

    /// <summary>Adds an encoded histogram or typed value, which is valid only during the call.</summary>
    void Add(TSeries series, long timestampNs, ReadOnlySpan<byte> opaque);

    void OnState(IReadOnlyList<StateRecord> records)
    {
    }

    void OnDeletion(Tombstone deletion)
    {
    }
}
