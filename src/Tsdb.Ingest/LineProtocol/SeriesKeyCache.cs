using System.IO.Hashing;
using System.Runtime.InteropServices;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>Maps a line's raw prefix (measurement and tags) to the series of each of its fields. A cached line needs one hash and no label set.</summary>
/// <param name="shared">The entries of all tenants.</param>
internal sealed class SeriesKeyCache(CacheGenerations<CacheGeneration> shared) : TwoGenerationCache<CacheGeneration>(shared)
{
    /// <summary>The number of lines that <see cref="Prefetch"/> covers.</summary>
    public const int LinesPrefetched = 32;

    private const int MinBytesPrefetched = 1 << 20; // a smaller generation stays in the CPU cache

    /// <summary>
    /// Matches the start of <paramref name="text"/> against the prefix that the cursor predicts, with sequential memory access.
    /// </summary>
    /// <param name="text">The text, starting at a point.</param>
    /// <param name="scope">The database scope.</param>
    /// <param name="cursor">The prediction, if any; advanced on a match.</param>
    /// <param name="prefixLength">The prefix's length; a space follows it.</param>
    /// <param name="group">The fields to expect.</param>
    public bool TryFindNext(ReadOnlySpan<byte> text, CacheScope scope, scoped ref CacheCursor cursor, out int prefixLength, out SeriesGroup group)
    {
        CacheGeneration young = Young;
        if (cursor.Generation == young)
        {
            return young.TryMatchGroup(ref cursor.Position, text, scope, out prefixLength, out group) && AreCurrent(young, group.Handles);
        }

        prefixLength = 0;
        group = SeriesGroup.None;
        return false;
    }

    /// <summary>Prepares to look up the first lines of a text. A line feed in a string only wastes a prefetch.</summary>
    public void Prefetch(ReadOnlySpan<byte> text, CacheScope scope)
    {
        CacheGeneration young = Young;
        if (young.SizeBytes < MinBytesPrefetched)
        {
            return;
        }

        Span<KeyDigest> digests = stackalloc KeyDigest[LinesPrefetched];
        int count = 0;
        while (count < digests.Length && text.IndexOf((byte)'\n') is >= 0 and int lineEnd)
        {
            digests[count++] = KeyDigest.Of(text[..LineScanner.FindPrefixEnd(text, 0)], scope.Hash);
            text = text[(lineEnd + 1)..];
        }

        young.PrefetchGroups(digests[..count]);
    }

    /// <summary>Looks up a prefix.</summary>
    /// <param name="prefix">Measurement and tags as written; need not be valid, as only valid ones are stored.</param>
    /// <param name="scope">The database scope.</param>
    /// <param name="cursor">Receives where the next prefix is expected.</param>
    /// <param name="group">The fields to expect; <see cref="SeriesGroup.None"/> when the prefix is not known.</param>
    public bool TryFind(ReadOnlySpan<byte> prefix, CacheScope scope, scoped ref CacheCursor cursor, out SeriesGroup group)
    {
        var digest = KeyDigest.Of(prefix, scope.Hash);
        CacheGeneration young = Young;
        if (young.TryFindGroup(digest, out group, out uint position) && AreCurrent(young, group.Handles))
        {
            cursor.Generation = young;
            cursor.Position = position;
            return true;
        }

        cursor.Generation = null;
        return TryFindIdle(digest, out group);
    }

    /// <summary>Adds a prefix that <see cref="TryFind"/> missed.</summary>
    /// <param name="prefix">The validated measurement and tags as written.</param>
    /// <param name="scope">The database scope.</param>
    /// <param name="template">The keys of the line's fields.</param>
    /// <param name="handles">Their series.</param>
    public void AddGroup(ReadOnlySpan<byte> prefix, CacheScope scope, FieldTemplate template, ReadOnlySpan<SeriesHandle> handles)
    {
        var digest = KeyDigest.Of(prefix, scope.Hash);
        lock (Shared.Gate)
        {
            if (Admit() is { } young && !young.TryFindGroup(digest, out _, out _))
            {
                young.AddGroup(digest, new SeriesGroup(Shared.NextNumber(), template, handles));
            }
        }
    }

    /// <summary>Finds the series of a field that its group's template lacks.</summary>
    /// <param name="groupId">The cached group.</param>
    /// <param name="key">The field's key as written.</param>
    /// <param name="kind">The kind of its value.</param>
    /// <param name="handle">Its series.</param>
    public bool TryFindField(ulong groupId, ReadOnlySpan<byte> key, FieldKind kind, out SeriesHandle handle)
    {
        ulong owner = OwnerOf(groupId, kind);
        ReadOnlySpan<byte> id = MemoryMarshal.AsBytes(new ReadOnlySpan<ulong>(in owner));
        ulong hash = XxHash3.HashToUInt64(key, (long)owner);
        CacheGeneration young = Young;
        if (young.TryFindField(hash, id, key, out handle) && AreCurrent(young, [handle]))
        {
            return true;
        }

        if (!Old.TryFindField(hash, id, key, out handle) || !Shared.AreKnown([handle]))
        {
            return false;
        }

        AddField(groupId, key, kind, handle);
        return true;
    }

    /// <summary>Adds a field that is not in its group's template.</summary>
    public void AddField(ulong groupId, ReadOnlySpan<byte> key, FieldKind kind, SeriesHandle handle)
    {
        ulong owner = OwnerOf(groupId, kind);
        ReadOnlySpan<byte> id = MemoryMarshal.AsBytes(new ReadOnlySpan<ulong>(in owner));
        ulong hash = XxHash3.HashToUInt64(key, (long)owner);
        lock (Shared.Gate)
        {
            if (Admit() is { } young && !young.TryFindField(hash, id, key, out _))
            {
                young.AddField(hash, id, key, handle);
            }
        }
    }

    private static ulong OwnerOf(ulong groupId, FieldKind kind) => (groupId << 8) | (byte)kind;

    private bool TryFindIdle(KeyDigest digest, out SeriesGroup group)
    {
        if (!Old.TryFindGroup(digest, out group, out _) || !Shared.AreKnown(group.Handles))
        {
            group = SeriesGroup.None;
            return false;
        }

        lock (Shared.Gate)
        {
            if (Admit() is { } young && !young.TryFindGroup(digest, out _, out _))
            {
                young.AddGroup(digest, group);
            }
        }

        return true;
    }
}
