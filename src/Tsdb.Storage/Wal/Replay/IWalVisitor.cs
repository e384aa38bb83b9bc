using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Storage.State;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Replay;

/// <summary>Receives the records of a WAL replay in write order.</summary>
internal interface IWalVisitor
{
    /// <summary>False if <see cref="OnSeries"/> may be omitted for slots that are already defined. More than half of all definitions are repeats.</summary>
    bool NeedsRepeatedSeries => true;

    /// <summary>Defines the series of a slot. Repeated in every generation that uses the slot.</summary>
    /// <param name="tenant">The series' tenant.</param>
    /// <param name="sequence">The batch's sequence number.</param>
    /// <param name="slot">The series' slot.</param>
    /// <param name="canonicalLabels">The validated canonical labels, valid only during the call.</param>
    void OnSeries(TenantId tenant, SequenceNumber sequence, uint slot, ReadOnlySpan<byte> canonicalLabels);

    /// <summary>Receives equal-length sample columns for slots defined by <see cref="OnSeries"/>. They are valid only during the call.</summary>
    void OnSamples(
        TenantId tenant, SequenceNumber sequence, ReadOnlySpan<uint> slots, ReadOnlySpan<long> timestampsNs, ReadOnlySpan<double> values);

    /// <summary>Receives opaque samples for slots defined by <see cref="OnSeries"/>. They are valid only during the call.</summary>
    void OnOpaque(TenantId tenant, SequenceNumber sequence, HistogramColumns opaque);

    /// <summary>Receives a change of the state.</summary>
    void OnState(IReadOnlyList<StateRecord> records)
    {
    }

    /// <summary>Receives an intent, before the records of its write.</summary>
    void OnIntent(IntentPayload intent)
    {
    }
}
