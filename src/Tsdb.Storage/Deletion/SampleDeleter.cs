using Tsdb.Model.Errors;
using Tsdb.Model.Matching;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Model.Time;
using Tsdb.Storage.Changes;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Selecting;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Deletion;

/// <summary>Deletes samples. Thread-safe, and may run concurrently with writes, flushes and compactions.</summary>
/// <param name="shards">All shards.</param>
/// <param name="series">Used to check whether there is anything to delete.</param>
/// <param name="deleted">Notified of the selectors.</param>
/// <param name="masks">Orders deletions relative to readers.</param>
/// <param name="tombstones">Where deletions are recorded.</param>
/// <param name="sequence">Orders deletions relative to writes.</param>
/// <param name="changes">Records the range of each deletion.</param>
internal sealed class SampleDeleter(
    Shard[] shards, EngineSeriesSource series, DeletedSeries deleted, DeletedSamples masks, TombstoneStore tombstones, SequenceCounter sequence,
    ChangeJournal changes)
{
    private const int MaxMatcherBytes = 8 << 20; // per selector, which must fit into a record

    private static readonly TimeSpan RetryAfterFailure = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new(); // serializes deletions so that they are recorded in order; acquired before the shard locks
    private ShardPurge _lastPurge = new(ShardSet.Empty);

    /// <summary>The last deletion of whole virtual shards. It is recorded before any sample is hidden.</summary>
    public ShardPurge LastPurge => Volatile.Read(ref _lastPurge);

    /// <summary>
    /// Deletes the existing samples in a range from the series that match any selector. On return the deletion is durable and visible to all readers.
    /// </summary>
    /// <param name="selectors">The selectors, each a list of matchers that must all match.</param>
    /// <param name="range">The time range.</param>
    /// <param name="virtualShards">Limits every selector to the series of these virtual shards; null for all.</param>
    /// <param name="cancellationToken">Cancels the call only before anything is deleted.</param>
    /// <exception cref="LimitExceededException">A selector is too long.</exception>
    /// <exception cref="UnavailableException">The tombstone could not be persisted.</exception>
    public void Delete(IReadOnlyList<IReadOnlyList<LabelMatcher>> selectors, TimeRange range, ShardSet? virtualShards, CancellationToken cancellationToken)
    {
        foreach (IReadOnlyList<LabelMatcher> selector in selectors)
        {
            long lengthBytes = selector.Sum(matcher => (long)matcher.NameUtf8.Length + matcher.ValueUtf8.Length);
            if (lengthBytes > MaxMatcherBytes)
            {
                throw new LimitExceededException($"The deletion has a selector of {lengthBytes} bytes", MaxMatcherBytes, "none: use a shorter selector");
            }
        }

        lock (_gate)
        {
            // Skip selectors that match nothing: their tombstones would be evaluated against every block for no effect. Always record a deletion of whole
            // shards, because a replica may hold rows of these shards that this node lacks.
            SeriesSelection[] wanted =
            [
                .. selectors.Select(selector => new SeriesSelection(selector, range) { Shards = virtualShards })
                    .Where(selection => selection is { Shards: not null, Matchers.Count: 0 } || series.HasSamples(selection, cancellationToken)),
            ];
            IReadOnlyList<LabelMatcher>[] matchers = Array.ConvertAll(wanted, selection => selection.Matchers);
            HeadMatches[] matches = Array.ConvertAll(shards, shard => new HeadMatches(shard.Series, matchers, virtualShards, cancellationToken));
            if (virtualShards is not null && selectors.Any(selector => selector.Count == 0))
            {
                ShardPurge.Append(ref _lastPurge, virtualShards);
            }

            if (wanted.Length > 0)
            {
                WithoutWrites(0, () => Delete(wanted, matches, range));
                Array.ForEach(wanted, deleted.Add);
            }
        }

        Record();
    }

    /// <summary>Runs an action while deletions are blocked.</summary>
    public void Exclusively(Action action)
    {
        lock (_gate)
        {
            action();
        }
    }

    private void WithoutWrites(int shard, Action action)
    {
        if (shard == shards.Length)
        {
            action();
        }
        else
        {
            shards[shard].Exclusively(() => WithoutWrites(shard + 1, action));
        }
    }

    // No write is in flight, so each write is entirely before or after the deletion, in every shard and also after a restart.
    private void Delete(SeriesSelection[] selections, HeadMatches[] matches, TimeRange range)
    {
        Tombstone[] added = [.. selections.Select(one => new Tombstone(sequence.Next(), TenantId.Default, one.Matchers, range) { Shards = one.Shards })];
        masks.Apply(() =>
        {
            try
            {
                for (int i = 0; i < shards.Length; i++)
                {
                    shards[i].Delete(matches[i].Complete(shards[i].Series), range);
                }

                tombstones.Add(added);
            }
            finally
            {
                changes.Record(range); // before a query can see the deletion, which would otherwise join its steps with cached ones
            }
        });
        foreach (Tombstone tombstone in added)
        {
            Array.ForEach(shards, shard => shard.Mark(tombstone.Sequence, MarkPayload.Plain));
        }
    }

    private void Record()
    {
        try
        {
            tombstones.Record();
        }
        catch (IOException failure)
        {
            throw new UnavailableException(
                $"The samples are hidden, but the deletion could not be recorded, so they would reappear after a restart: {failure.Message} "
                + "It will be recorded as soon as the disk is writable.",
                RetryAfterFailure,
                failure);
        }
    }
}
