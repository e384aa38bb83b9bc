using System.Diagnostics.CodeAnalysis;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Placement;

namespace Tsdb.Model.Writing;

/// <summary>
/// The interface between wire format decoders and the engine. Resolve each series once, cache its handle, fill a batch, append it, and wait for durability.
/// Safe for concurrent use; a <see cref="WriteBatch"/> is not.
/// </summary>
internal interface IAppender
{
    /// <summary>The tenant that this appender writes to.</summary>
    TenantId Tenant { get; }

    /// <summary>The number of shards. Constant while the engine is open.</summary>
    int ShardCount { get; }

    /// <summary>The oldest timestamp that retention accepts; <see cref="long.MinValue"/> if retention is unlimited.</summary>
    /// <remarks>Decoders report older samples as rejected, with their position, instead of appending them.</remarks>
    long OldestAcceptedTimestampNs { get; }

    /// <summary>
    /// The eviction epoch. Increases by 1 when idle series are evicted and at the next memtable rotation, and by 2 when a batch is rejected for a stale
    /// handle. <see cref="ReviewHandles"/> interprets it.
    /// </summary>
    long Forgettings => 0;

    /// <summary>Reports whether handles cached since an earlier review are still valid. Callers that cache handles call this before each batch.</summary>
    /// <remarks>A stale handle is always detected and never aliases another series: <see cref="Append"/> rejects the batch.</remarks>
    /// <param name="since">The epoch of the previous review, or 0 for the first.</param>
    HandleReview ReviewHandles(long since)
    {
        long now = Forgettings;
        HandleTrust trust = (now - since) switch
        {
            <= 0 => HandleTrust.Full,
            1 => HandleTrust.Doubtful,
            _ => HandleTrust.None,
        };
        return new HandleReview(trust, now);
    }

    /// <summary>Returns true if every handle still refers to a series.</summary>
    bool AreKnown(ReadOnlySpan<SeriesHandle> handles) => true;

    /// <summary>Finds or creates the series with these labels.</summary>
    /// <param name="canonicalLabels">A <see cref="Labels.CanonicalLabels">canonical</see> label set; copied, not kept.</param>
    /// <exception cref="Errors.LimitExceededException">The series is new and its tenant has reached the series limit.</exception>
    /// <exception cref="Errors.UnavailableException">The series is new and memory is currently low.</exception>
    SeriesHandle Resolve(ReadOnlySpan<byte> canonicalLabels);

    /// <summary>Like <see cref="Resolve"/>, for decoders that skip a rejected series and continue.</summary>
    /// <param name="canonicalLabels">A canonical label set.</param>
    /// <param name="series">The series.</param>
    /// <param name="refusal">The rejection reason, for the client.</param>
    bool TryResolve(ReadOnlySpan<byte> canonicalLabels, out SeriesHandle series, [NotNullWhen(false)] out string? refusal)
    {
        (series, refusal) = (Resolve(canonicalLabels), null);
        return true;
    }

    /// <summary>
    /// Writes the batch's samples to the WAL, makes them visible to queries, and empties the batch for reuse. The batch keeps the WAL positions to wait for.
    /// </summary>
    /// <remarks>Equal samples are no-ops; of different values at one timestamp the last appended wins, also within a batch.</remarks>
    /// <exception cref="Errors.UnavailableException">
    /// Memory is full, disk writes fail, or a handle is stale. The batch may be partially applied; retrying is idempotent.
    /// </exception>
    void Append(WriteBatch batch);

    /// <summary>Like <see cref="Append"/>, for rows that their owner compares with the stored ones. Only the appenders of tenants can.</summary>
    /// <param name="rows">The rows, which the caller clears afterwards.</param>
    /// <param name="batch">An empty batch. It keeps the WAL positions, and has the <see cref="WriteBatch.Outcome"/> once it was awaited.</param>
    void AppendRows(RowBatch rows, WriteBatch batch) => throw new NotSupportedException("This appender cannot compare rows.");

    /// <summary>Completes when everything appended from <paramref name="batch"/> has reached the requested durability.</summary>
    /// <exception cref="Errors.UnavailableException">The WAL write or fsync failed; treat the samples as not written.</exception>
    ValueTask WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken);
}
