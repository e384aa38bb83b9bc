using Microsoft.Extensions.Logging;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Storage;
using Tsdb.Storage.Head.Shards;
using Tsdb.Storage.Replication;
using Tsdb.Storage.State;
using Tsdb.Storage.Threads;
using Tsdb.Storage.Tombstones;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>
/// The primary's side of a <see cref="TailMerge"/>: applies an acknowledged tail as if it preceded everything that this node acknowledged since the two WALs
/// diverged. Safe for concurrent use.
/// </summary>
/// <remarks>
/// The tail's deletions are applied first. Its samples are then skipped where a later deletion of either node covers them, so the merge is idempotent.
/// </remarks>
/// <param name="journal">This node's deletions.</param>
/// <param name="time">The clock.</param>
/// <param name="log">The server log.</param>
internal sealed partial class TailReceiver(DeletionJournal journal, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private int _running;

    /// <summary>Merges a tail, whose parts are read several times.</summary>
    /// <exception cref="WalGoneException">This node's deletions since the divergence are unknown.</exception>
    /// <exception cref="UnavailableException">Another merge is in progress, or the storage is rejecting writes.</exception>
    public async Task<MergeReply> RunAsync(StorageEngine storage, IEnumerable<MergePart> parts, CancellationToken cancellationToken)
    {
        if (Interlocked.Exchange(ref _running, 1) == 1)
        {
            throw new UnavailableException("Another WAL tail is being merged.", RetryDelay);
        }

        try
        {
            return await MergeAsync(storage, parts, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Volatile.Write(ref _running, 0);
        }
    }

    private async Task<MergeReply> MergeAsync(StorageEngine storage, IEnumerable<MergePart> parts, CancellationToken cancellationToken)
    {
        MergePart first = parts.First();
        var reply = new MergeReply();
        await DeleteAsync(storage, first.Deletions, FindOwn(first.Source).Start, reply, cancellationToken).ConfigureAwait(false);

        Tombstone[] later = [];
        int deletionsSeen = 0;
        var samples = new ReturnedSamples(storage.Stored.Appender, storage.Stored.Series.Retained, () => later, (int)first.Shards)
        {
            FindLater = conflicts => new LaterWrites(storage.Log, storage.SyncAsync, FindOwn(first.Source).Start, conflicts),
        };
        foreach (Records records in parts.SelectMany(part => part.Records))
        {
            samples.Preview((int)records.Shard, records.Bytes.Span);
        }

        while (!samples.IsComplete)
        {
            await PassAsync().ConfigureAwait(false);
        }

        if (samples.State.Count > 0)
        {
            await DedicatedThread.RunAsync(() => MergeState(storage, samples.State, FindOwn(first.Source).Start)).ConfigureAwait(false);
        }

        await storage.SyncAsync(cancellationToken).ConfigureAwait(false);
        (reply.Samples, reply.UndecidedSamples) = (samples.Count, samples.Undecided);
        reply.Later.AddRange(FindOwn(first.Source).Deletions);
        LogMerged(log, reply.Samples, first.Deletions.Count - reply.Unapplied.Count, reply.Unapplied.Count);
        if (samples.Undecided > 0)
        {
            LogUndecided(log, samples.Undecided);
        }

        return reply;

        async Task PassAsync()
        {
            deletionsSeen = 0;
            foreach (MergePart part in parts)
            {
                deletionsSeen += part.IsDeletion ? 1 : 0;
                foreach (Records records in part.Records)
                {
                    await UnderDeletionsAsync(() => samples.ApplyAsync((int)records.Shard, records.Bytes.Memory, cancellationToken)).ConfigureAwait(false);
                }
            }

            await UnderDeletionsAsync(() => samples.FinishPassAsync(cancellationToken)).ConfigureAwait(false);
        }

        // Clients can delete concurrently: each deletion must either be listed here or cover these samples when it runs.
        Task UnderDeletionsAsync(Func<Task> merge) => journal.ExclusivelyAsync(
            () =>
            {
                later = [.. first.Deletions.Skip(deletionsSeen).Concat(FindOwn(first.Source).Deletions).Select(ToTombstone)];
                return merge();
            },
            cancellationToken);
    }

    private async Task DeleteAsync(
        StorageEngine storage, IEnumerable<Deletion> tail, WalPosition[] since, MergeReply reply, CancellationToken cancellationToken)
    {
        List<SeriesSelection> pending = [.. tail.Select(Messages.ToSelection).Where(deletion => HasSamples(storage, deletion, cancellationToken))];
        if (pending.Count == 0)
        {
            return; // without reading the WAL, which may be gone
        }

        try
        {
            using var deletions = new BackdatedDeletions(storage, [.. pending], since);
            deletions.ReadWal(cancellationToken); // read the bulk before pausing writes
            storage.Replicas = new WritePause();
            while (storage.Stored.Appender.HasWritesInFlight)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(10), time, cancellationToken).ConfigureAwait(false);
            }

            await storage.SyncAsync(cancellationToken).ConfigureAwait(false);
            deletions.ReadWal(cancellationToken);
            foreach (SeriesSelection deletion in pending.ToArray())
            {
                if (await deletions.TryApplyAsync(deletion, cancellationToken).ConfigureAwait(false))
                {
                    pending.Remove(deletion);
                }
            }

            reply.Reason = "too many of their samples alternate with later writes";
        }
        catch (WalGoneException gone)
        {
            reply.Reason = $"its WAL cannot distinguish their samples from later writes: {gone.Message}";
        }
        finally
        {
            storage.Replicas = null;
        }

        reply.Unapplied.AddRange(pending.Select(Messages.ToMessage));
    }

    private (WalPosition[] Start, Deletion[] Deletions) FindOwn(string source) =>
        journal.FindAfter(source) ?? throw new WalGoneException("the primary has no complete record of its deletions since the two WALs diverged");

    private static bool HasSamples(StorageEngine storage, SeriesSelection selection, CancellationToken cancellationToken)
    {
        using ISeriesCursor cursor = storage.Stored.Series.Retained.Select(selection, cancellationToken);
        return cursor.MoveNext();
    }

    // The bulk of the WAL is read first. The rest is read under the state's lock, so that no client's change is overwritten.
    private static void MergeState(StorageEngine storage, HashSet<StateRecord> tail, WalPosition[] since)
    {
        try
        {
            WalFootprint own = WalFootprint.Read(storage.Log, since);
            lock (storage.Stored.State.Gate)
            {
                storage.SyncAsync(CancellationToken.None).AsTask().GetAwaiter().GetResult();
                own.State.UnionWith(WalFootprint.Read(storage.Log, own.End).State);
                StateTail.Merge(storage.Stored, tail, own.State);
            }
        }
        catch (Exception gone) when (gone is WalGoneException or ArgumentException)
        {
            StateTail.Merge(storage.Stored, tail, own: null);
        }
    }

    private static Tombstone ToTombstone(Deletion deletion) =>
        new(default, TenantId.Default, Messages.ToMatchers(deletion), Messages.ToRange(deletion)) { Shards = Messages.ToShards(deletion) };

    [LoggerMessage(1, LogLevel.Warning, "Merged acknowledged writes that this primary lacked from its standby: {Samples} samples, {Deletions} deletions. "
        + "{Unapplied} deletions must be repeated, and are listed in the standby's log")]
    private static partial void LogMerged(ILogger logger, long samples, int deletions, int unapplied);

    [LoggerMessage(2, LogLevel.Error, "{Samples} samples of the standby's WAL tail differ from those here, which are kept: "
        + "this primary's WAL no longer shows which are newer")]
    private static partial void LogUndecided(ILogger logger, long samples);

    // A write between reading the WAL and deleting would be deleted too.
    private sealed class WritePause : IWriteQuorum
    {
        public void ThrowIfTooFew() => throw new UnavailableException("Writes are paused while the standby's deletions are merged.", RetryDelay);

        public Task WaitAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
