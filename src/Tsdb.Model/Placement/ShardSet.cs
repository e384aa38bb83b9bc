using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Numerics;
using System.Runtime.InteropServices;

namespace Tsdb.Model.Placement;

/// <summary>A set of virtual shards. Where it selects series, its <see cref="Placement"/> says which are in them. Immutable.</summary>
internal sealed class ShardSet : IEquatable<ShardSet>
{
    /// <summary>The length of <see cref="Bitmap"/>.</summary>
    public const int BitmapBytes = VirtualShard.Count / 8;

    private readonly byte[] _bitmap;

    private ShardSet(byte[] bitmap, RowPlacement? placement = null)
    {
        (_bitmap, Placement) = (bitmap, placement ?? RowPlacement.BySeries);
        foreach (ulong word in Words)
        {
            Count += BitOperations.PopCount(word);
        }
    }

    /// <summary>Every virtual shard.</summary>
    public static ShardSet All { get; } = new([.. Enumerable.Repeat(byte.MaxValue, BitmapBytes)]);

    /// <summary>The number of virtual shards in the set.</summary>
    public int Count { get; }

    /// <summary><see cref="RowPlacement.BySeries"/>, unless <see cref="In"/> has set another. A combination of two sets keeps that other one.</summary>
    public RowPlacement Placement { get; }

    /// <summary>The storage and wire format: shard <c>n</c> is bit <c>n % 8</c> of byte <c>n / 8</c>, least significant bit first.</summary>
    public ReadOnlySpan<byte> Bitmap => _bitmap;

    /// <summary>The bitmap in words of 64 shards.</summary>
    internal ReadOnlySpan<ulong> Words => MemoryMarshal.Cast<byte, ulong>(Bitmap);

    /// <summary>No virtual shard.</summary>
    internal static ShardSet Empty { get; } = new(new byte[BitmapBytes]);

    /// <summary>The virtual shards of the set, ascending.</summary>
    internal IEnumerable<VirtualShard> Shards => Enumerable.Range(0, VirtualShard.Count).Select(shard => new VirtualShard((ushort)shard)).Where(Contains);

    /// <summary>Creates a set of the given virtual shards.</summary>
    /// <exception cref="ArgumentOutOfRangeException">A shard number is <see cref="VirtualShard.Count"/> or more.</exception>
    public static ShardSet Of(IEnumerable<VirtualShard> shards)
    {
        ArgumentNullException.ThrowIfNull(shards);
        byte[] bitmap = new byte[BitmapBytes];
        foreach (VirtualShard shard in shards)
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(shard.Value, VirtualShard.Count, nameof(shards));
            bitmap[shard.Value / 8] |= (byte)(1 << (shard.Value % 8));
        }

        return new ShardSet(bitmap);
    }

    /// <summary>Reads a set from its <see cref="Bitmap"/>.</summary>
    /// <exception cref="ArgumentOutOfRangeException">The bitmap is not <see cref="BitmapBytes"/> long.</exception>
    public static ShardSet FromBitmap(ReadOnlySpan<byte> bitmap)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(bitmap.Length, BitmapBytes, nameof(bitmap));
        return new ShardSet(bitmap.ToArray());
    }

    /// <summary>Reads what <see cref="ToBytes"/> returns.</summary>
    /// <exception cref="ArgumentException">The bytes are invalid.</exception>
    public static ShardSet FromBytes(ReadOnlySpan<byte> bytes) =>
        TryRead(bytes, out ShardSet? shards) ? shards : throw new ArgumentException("The bytes are no set of virtual shards.", nameof(bytes));

    /// <summary>Like <see cref="FromBytes"/>, but returns false for invalid bytes.</summary>
    public static bool TryRead(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out ShardSet? shards)
    {
        shards = bytes.Length >= BitmapBytes && RowPlacement.TryRead(bytes[BitmapBytes..], out RowPlacement? placement)
            ? new ShardSet(bytes[..BitmapBytes].ToArray(), placement)
            : null;
        return shards is not null;
    }

    /// <summary>Returns the <see cref="Bitmap"/>, followed by the placement.</summary>
    public byte[] ToBytes() => [.. Bitmap, .. Placement.Bytes];

    /// <summary>Returns the same virtual shards in another placement.</summary>
    public ShardSet In(RowPlacement placement) => placement.Equals(Placement) ? this : new ShardSet(_bitmap, placement);

    /// <summary>Returns true if the set contains a virtual shard.</summary>
    public bool Contains(VirtualShard shard) => shard.Value < VirtualShard.Count && (_bitmap[shard.Value / 8] & (1 << (shard.Value % 8))) != 0;

    /// <summary>Returns true if both sets have a virtual shard in common.</summary>
    public bool Overlaps(ShardSet other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return Intersect(other).Count > 0;
    }

    /// <inheritdoc/>
    public bool Equals(ShardSet? other) => other is not null && Bitmap.SequenceEqual(other.Bitmap) && Placement.Equals(other.Placement);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as ShardSet);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        var hash = new HashCode();
        hash.AddBytes(_bitmap);
        return hash.ToHashCode();
    }

    /// <summary>The shard numbers, with runs as ranges: <c>0-127,300</c>.</summary>
    public override string ToString()
    {
        var runs = new List<string>();
        for (ushort shard = 0; shard < VirtualShard.Count; shard++)
        {
            if (Contains(new VirtualShard(shard)))
            {
                ushort first = shard;
                while (Contains(new VirtualShard((ushort)(shard + 1))))
                {
                    shard++;
                }

                runs.Add(first == shard ? $"{first}" : $"{first}-{shard}");
            }
        }

        return string.Join(',', runs);
    }

    /// <summary>Parses the format of <see cref="ToString"/>; null if the text is invalid or empty.</summary>
    internal static ShardSet? TryParse(string text)
    {
        var shards = new List<VirtualShard>();
        foreach (string run in text.Split(',', StringSplitOptions.TrimEntries))
        {
            string[] ends = run.Split('-', 2, StringSplitOptions.TrimEntries);
            if (!ushort.TryParse(ends[0], NumberStyles.None, CultureInfo.InvariantCulture, out ushort first)
                || !ushort.TryParse(ends[^1], NumberStyles.None, CultureInfo.InvariantCulture, out ushort last) || first > last || last >= VirtualShard.Count)
            {
                return null;
            }

            shards.AddRange(Enumerable.Range(first, last - first + 1).Select(shard => new VirtualShard((ushort)shard)));
        }

        return Of(shards);
    }

    internal ShardSet Union(ShardSet other) => Combine(other, static (left, right) => left | right);

    internal ShardSet Intersect(ShardSet other) => Combine(other, static (left, right) => left & right);

    internal ShardSet Except(ShardSet other) => Combine(other, static (left, right) => left & ~right);

    private ShardSet Combine(ShardSet other, Func<ulong, ulong, ulong> combine)
    {
        byte[] bitmap = new byte[BitmapBytes];
        Span<ulong> words = MemoryMarshal.Cast<byte, ulong>(bitmap.AsSpan());
        for (int i = 0; i < words.Length; i++)
        {
            words[i] = combine(Words[i], other.Words[i]);
        }

        return new ShardSet(bitmap, Placement.IsBySeries ? other.Placement : Placement);
    }
}
