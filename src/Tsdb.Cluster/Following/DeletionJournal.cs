using System.Security.Cryptography;
using System.Threading.Channels;
using Google.Protobuf;
using Tsdb.Cluster.Protocol;
using Tsdb.Cluster.Security;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;
using Tsdb.Model.Reading;
using Tsdb.Storage;
using Tsdb.Storage.Files;
using Tsdb.Storage.StateFiles.Formats;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Cluster.Following;

/// <summary>The deletions that the primary of a standby pair acknowledged in its recent terms. Safe for concurrent use.</summary>
/// <remarks>
/// Tombstones are not sufficient: a deletion that matches nothing leaves none, and compaction removes them. A term is listed with all its deletions or not at
/// all. The file is <c>cluster/deletions</c> (authoritative: docs/formats/cluster.md#deletion-journal).
/// </remarks>
/// <param name="directory">The cluster directory.</param>
/// <param name="files">The file system.</param>
/// <param name="time">The clock.</param>
internal sealed class DeletionJournal(ClusterDirectory directory, IFileSystem files, TimeProvider time)
{
    private const uint Version = 1;
    private const int MaxBytes = 8 << 20; // each deletion rewrites the file, but one selector may list megabytes of values

    private static readonly TimeSpan SyncTimeout = TimeSpan.FromSeconds(1); // a deletion must not wait for a WAL on a full disk

    private readonly Channel<bool> _exclusive = Channel.CreateBounded<bool>(1); // an asynchronous lock that needs no disposing
    private readonly string _path = directory.PathOf("deletions");
    private readonly Lock _gate = new();
    private List<JournalTerm> _terms = [];

    /// <summary>Loads the journal and starts recording the database's deletions.</summary>
    public void Open(StorageEngine storage)
    {
        try
        {
            if (files.TryReadWhole(_path) is { } bytes && Journal.Parser.ParseFrom(ClusterFormats.UnwrapSha256(bytes, _path)) is { Version: Version } journal)
            {
                _terms = [.. journal.Terms];
            }
        }
        catch (CorruptionException)
        {
            // The node has logged it. Without the journal no tail is merged, so no deletion is undone.
        }

        storage.ClientDeleter = (selectors, range, shards, cancellationToken) => ExclusivelyAsync(
            async () =>
            {
                await storage.DeleteLocalAsync(selectors, range, shards, cancellationToken).ConfigureAwait(false);
                Task synced = storage.SyncAsync(CancellationToken.None).AsTask().WaitAsync(SyncTimeout, time, CancellationToken.None);
                await synced.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                IEnumerable<SeriesSelection> deletions = selectors.Select(selector => new SeriesSelection(selector, range) { Shards = shards });
                Add(deletions, synced.IsCompletedSuccessfully ? storage.Log.Ends : []);
            },
            cancellationToken);
    }

    /// <summary>Runs an action while no client deletion is in progress.</summary>
    public async Task ExclusivelyAsync(Func<Task> action, CancellationToken cancellationToken)
    {
        await _exclusive.Writer.WriteAsync(true, cancellationToken).ConfigureAwait(false);
        try
        {
            await action().ConfigureAwait(false);
        }
        finally
        {
            _exclusive.Reader.TryRead(out _);
        }
    }

    /// <summary>Starts a term, before its first write.</summary>
    /// <param name="role">The role, whose history ends with the preceding term.</param>
    /// <param name="start">The end of this node's WAL.</param>
    /// <param name="isFirst">True after a promotion: another node acknowledged the deletions since this node's earlier terms.</param>
    public void StartTerm(NodeRole role, IReadOnlyList<WalPosition> start, bool isFirst)
    {
        var term = new JournalTerm { After = role.Trail is [.., var last] ? last.Source : "", Start = { start.Select(Messages.ToMessage) } };
        lock (_gate)
        {
            _terms = isFirst ? [term] : [.. _terms, term];
            Save();
        }
    }

    /// <summary>Returns the local WAL position at which the term after <paramref name="source"/> starts, and every deletion since; null if unknown.</summary>
    public (WalPosition[] Start, Deletion[] Deletions)? FindAfter(string source)
    {
        lock (_gate)
        {
            int first = _terms.FindLastIndex(term => term.After == source);
            return first < 0
                ? null
                : (Messages.ToPositions(_terms[first].Start), [.. _terms.Skip(first).SelectMany(term => term.Entries).Select(entry => entry.Deletion)]);
        }
    }

    /// <summary>Returns the deletions that a node may lack if it has replicated this WAL up to the given positions, and whether the list is complete.</summary>
    public (Deletion[] Deletions, bool IsComplete) FindSince(IReadOnlyList<WalPosition> replicated)
    {
        lock (_gate)
        {
            IEnumerable<JournalEntry> entries = _terms.SelectMany(term => term.Entries)
                .Where(entry => entry.Places.Count == 0 || !WalMapping.IsReached(Messages.ToPositions(entry.Places), replicated));
            return (
                [.. entries.Select(entry => entry.Deletion)],
                _terms is [var first, ..] && WalMapping.IsReached(Messages.ToPositions(first.Start), replicated));
        }
    }

    private void Add(IEnumerable<SeriesSelection> deletions, WalPosition[] ends)
    {
        lock (_gate)
        {
            if (_terms is [.., var current])
            {
                current.Entries.AddRange(deletions.Select(
                    deletion => new JournalEntry { Deletion = Messages.ToMessage(deletion), Places = { ends.Select(Messages.ToMessage) } }));
                Save();
            }
        }
    }

    private void Save()
    {
        while (_terms.Sum(term => term.CalculateSize()) > MaxBytes)
        {
            _terms.RemoveAt(0);
        }

        try
        {
            byte[] content = new Journal { Version = Version, Terms = { _terms } }.ToByteArray();
            files.Replace(_path, [.. SHA256.HashData(content), .. content]);
        }
        catch (IOException)
        {
            // Deleting must work on a full disk. Without the file no tail is merged, so no deletion is undone.
            files.DeleteFile(_path);
            files.SyncDirectory(directory.Path);
            _terms = [];
        }
    }
}
