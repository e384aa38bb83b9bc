using Tsdb.Model.Time;
using Tsdb.Storage.State;

namespace Tsdb.Embedded.Forwarding;

/// <summary>Numbers the requests, and notices when the target's receipt has gone back, as after its restore. Not thread-safe.</summary>
internal sealed class ReceiptTracker(Deliveries deliveries)
{
    private long _last = Math.Max(deliveries.Receipt, deliveries.Sent is [.., var run] ? run.Number : 0);
    private long? _olderReceipt; // until the gap is taken
    private long _unsavedExpected; // keeps the target's receipt behind until the gap is saved as owed, so that a crash finds the gap again

    public Deliveries Deliveries { get; private set; } = deliveries;

    /// <summary>Begins an attempt. Each has its own number, because a failed one may have raised the receipt, and its retry may have other lines.</summary>
    /// <param name="hasLines">False for a check, which changes nothing at a target that has a receipt.</param>
    public ReceiptRequest Begin(bool hasLines)
    {
        long expected = Math.Max(Deliveries.Receipt, _unsavedExpected);
        return new ReceiptRequest(Deliveries.Source, expected, hasLines || expected == 0 ? ++_last : expected);
    }

    /// <summary>Records that the target has accepted a request.</summary>
    /// <param name="request">The result of <see cref="Begin"/>.</param>
    /// <param name="times">The range of its timestamps.</param>
    /// <param name="receipt">The target's answer.</param>
    public void Complete(ReceiptRequest request, TimeRange times, long receipt)
    {
        Deliveries = times.IsEmpty ? Deliveries : Deliveries.With(request.Next, times);
        _last = Math.Max(_last, receipt); // a crash may have taken the last numbers from the file
        if (receipt < Deliveries.Receipt)
        {
            _olderReceipt = Math.Min(receipt, _olderReceipt ?? receipt);
        }
        else if (receipt >= request.Expected && request.Next != Deliveries.Receipt)
        {
            Deliveries = Deliveries with { Receipt = request.Next };
        }
    }

    /// <summary>Returns the ranges that the target lacks, which must be owed before the next save; null if it has not gone back.</summary>
    public TimeRange[]? TakeGap()
    {
        if (_olderReceipt is not { } older)
        {
            return null;
        }

        _unsavedExpected = Math.Max(_unsavedExpected, Deliveries.Receipt);
        (Deliveries, _olderReceipt) = (Deliveries with { Receipt = older }, null);
        return Deliveries.After(older);
    }

    public void OnSaved() => _unsavedExpected = 0;
}
