using System.Collections.Concurrent;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.Otlp;

/// <summary>A ledger for each tenant, so that none waits for another's deltas. Together they hold as much as one can. Safe for concurrent use.</summary>
internal sealed class DeltaLedgers
{
    private readonly ConcurrentDictionary<TenantId, DeltaLedger> _ledgers = [];

    private IEnumerable<DeltaLedger> All => _ledgers.Select(pair => pair.Value);

    /// <summary>Returns the ledger of a tenant.</summary>
    public DeltaLedger Of(TenantId tenant) => _ledgers.GetOrAdd(tenant, static _ => new DeltaLedger());

    /// <summary>Ends the largest young generations, and evicts the earliest old ones. A tenant that sends few deltas keeps its own.</summary>
    public void Trim()
    {
        Trim(static ledger => ledger.YoungCount, static ledger => ledger.YoungCount, static ledger => ledger.Rotate());
        Trim(static ledger => ledger.OldCount, static ledger => ledger.OldCount > 0 ? -ledger.LastRotation : long.MinValue, static ledger => ledger.EvictOld());
    }

    // A ledger that is in use is not waited for: its user trims next.
    private void Trim(Func<DeltaLedger, long> count, Func<DeltaLedger, long> priority, Action<DeltaLedger> shrink)
    {
        while (All.Sum(count) > DeltaLedger.GenerationSize && All.MaxBy(priority) is { } ledger && ledger.Gate.TryEnter())
        {
            try
            {
                shrink(ledger);
            }
            finally
            {
                ledger.Gate.Exit();
            }
        }
    }
}
