using Tsdb.Model.Placement;
using Tsdb.Model.Reading;
using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Selecting;

/// <summary>Caches the label names or values that a selector finds in a sequence of whole, unmasked blocks. Safe for concurrent use.</summary>
/// <remarks>
/// Blocks are immutable, so nothing is ever invalidated: a listing applies only while its blocks are the first ones of the reader's sequence. A flush extends
/// that sequence. A deletion, retention or a compaction takes blocks out of it.
/// </remarks>
/// <param name="limitBytes">The size at which the cache is emptied.</param>
internal sealed class ListingCache(long limitBytes = 8 << 20)
{
    private const int BytesPerListing = 512; // in addition to its selector, blocks and texts
    private const int BytesPerText = 40;

    private readonly Lock _gate = new();
    private readonly Dictionary<Key, Listing> _listings = []; // guarded by _gate
    private long _usedBytes; // guarded by _gate

    /// <summary>Adds what is known of the first blocks to a set, and returns their number.</summary>
    public int Recall(Key key, ReadOnlySpan<BlockId> blocks, Utf8StringSet found)
    {
        Listing? listing;
        lock (_gate)
        {
            listing = _listings.GetValueOrDefault(key);
        }

        if (listing is null || !blocks.StartsWith(listing.Blocks))
        {
            return 0;
        }

        Array.ForEach(listing.Texts, text => found.Add(text));
        return listing.Blocks.Length;
    }

    /// <summary>Stores what was found in exactly these blocks, unless it would take much of the cache.</summary>
    public void Remember(Key key, BlockId[] blocks, Utf8StringSet found)
    {
        long sizeBytes = BytesPerListing + (2L * (key.Selector.Length + key.Label.AsSpan().Length)) + (blocks.Length * BlockId.LengthBytes)
            + found.Items.Sum(text => text.LongLength + BytesPerText);
        if (sizeBytes > limitBytes / 2)
        {
            return;
        }

        var listing = new Listing(blocks, [.. found.Items], sizeBytes);
        lock (_gate)
        {
            _usedBytes += sizeBytes - (_listings.GetValueOrDefault(key)?.SizeBytes ?? 0);
            if (_usedBytes > limitBytes)
            {
                _listings.Clear();
                _usedBytes = sizeBytes;
            }

            _listings[key] = listing;
        }
    }

    /// <summary>Identifies a listing of the values of a label, or of names if that is null. The first block keeps long and short ranges apart.</summary>
    public sealed record Key(string? Label, TenantId Tenant, bool IsTyped, string Selector, ShardSet? Shards, int Limit, BlockId FirstBlock)
    {
        public static Key Of(string? label, SeriesSelection selection, BlockId firstBlock)
        {
            // The lengths make the text unambiguous.
            string selector = string.Concat(selection.Matchers.Select(each => $"{each.Type} {each.Name.Length} {each.Value.Length} {each.Name}{each.Value}"));
            return new Key(label, selection.Tenant, selection.IsTyped, selector, selection.Shards, selection.Limit, firstBlock);
        }
    }

    private sealed record Listing(BlockId[] Blocks, byte[][] Texts, long SizeBytes);
}
