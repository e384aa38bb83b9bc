using Tsdb.Model.Reading;
using Text = System.Text.Encoding; // Tsdb.Encoding is a namespace here

namespace Tsdb.Storage.Selecting;

/// <summary>A set of UTF-8 strings. Adding a duplicate does not allocate. Not thread-safe.</summary>
internal sealed class Utf8StringSet
{
    private const int BytesPerItem = 144; // object headers, the set entry and the sorted list's references
    private readonly IMemoryAccount? _memory;
    private readonly HashSet<byte[]> _items = new(Utf8Comparer.Instance);
    private readonly HashSet<byte[]>.AlternateLookup<ReadOnlySpan<byte>> _lookup;

    /// <summary>Creates an empty set.</summary>
    /// <param name="memory">The account to charge for the set and its output strings, if any.</param>
    public Utf8StringSet(IMemoryAccount? memory)
    {
        _memory = memory;
        _lookup = _items.GetAlternateLookup<ReadOnlySpan<byte>>();
    }

    /// <summary>The strings, in no particular order.</summary>
    public IReadOnlyCollection<byte[]> Items => _items;

    public bool Contains(ReadOnlySpan<byte> text) => _lookup.Contains(text);

    /// <summary>Adds a copy of a string; returns false if it is already present.</summary>
    public bool Add(ReadOnlySpan<byte> text)
    {
        if (!_lookup.Add(text))
        {
            return false;
        }

        _memory?.Take((3L * text.Length) + BytesPerItem); // once as UTF-8 and once as UTF-16
        return true;
    }

    /// <summary>The strings, sorted bytewise.</summary>
    public IReadOnlyList<string> ToSortedStrings()
    {
        byte[][] sorted = [.. _items];
        Array.Sort(sorted, static (left, right) => left.AsSpan().SequenceCompareTo(right));
        return Array.ConvertAll(sorted, Text.UTF8.GetString);
    }

    private sealed class Utf8Comparer : IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
    {
        public static Utf8Comparer Instance { get; } = new();

        public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

        public int GetHashCode(byte[] obj) => GetHashCode(obj.AsSpan());

        public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) => alternate.SequenceEqual(other);

        public int GetHashCode(ReadOnlySpan<byte> alternate)
        {
            var hash = new HashCode();
            hash.AddBytes(alternate);
            return hash.ToHashCode();
        }

        public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();
    }
}
