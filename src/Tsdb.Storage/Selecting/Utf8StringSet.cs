using Tsdb.Model.Reading;
using Tsdb.Storage.Records;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Selecting;

/// <summary>A set of UTF-8 strings that may keep only the first ones in sort order. Adding a duplicate does not allocate. Not thread-safe.</summary>
internal sealed class Utf8StringSet
{
    private const int BytesPerItem = 144; // object headers, the set entry and the sorted list's references
    private readonly IMemoryAccount? _memory;
    private readonly HashSet<byte[]> _items = new(BytesComparer.Instance);
    private readonly HashSet<byte[]>.AlternateLookup<ReadOnlySpan<byte>> _lookup;
    private byte[]? _last; // the greatest string that can be within the limit; null until the limit is reached

    /// <summary>Creates an empty set.</summary>
    /// <param name="memory">The account to charge for the set and its output strings, if any.</param>
    /// <param name="limit">The number of strings wanted; at least 1.</param>
    public Utf8StringSet(IMemoryAccount? memory, int limit = int.MaxValue)
    {
        Limit = limit;
        _memory = memory;
        _lookup = _items.GetAlternateLookup<ReadOnlySpan<byte>>();
    }

    /// <summary>The number of strings wanted.</summary>
    public int Limit { get; }

    /// <summary>The strings in any order, possibly with some beyond the limit.</summary>
    public IReadOnlyCollection<byte[]> Items => _items;

    /// <summary>Returns true if enough strings are known to sort before this one.</summary>
    public bool IsBeyondLimit(ReadOnlySpan<byte> text) => _last is not null && text.SequenceCompareTo(_last) > 0;

    /// <summary>Returns true if <see cref="Add"/> would add a string.</summary>
    public bool Wants(ReadOnlySpan<byte> text) => !IsBeyondLimit(text) && !_lookup.Contains(text);

    /// <summary>Adds a copy of a string; returns false if it is already present or beyond the limit.</summary>
    public bool Add(ReadOnlySpan<byte> text)
    {
        if (IsBeyondLimit(text) || !_lookup.Add(text))
        {
            return false;
        }

        _memory?.Take(BytesOf(text));
        if (_items.Count >= (_last is null ? Limit : 2L * Limit))
        {
            byte[][] sorted = Sort();
            _last = sorted[Limit - 1];
            foreach (byte[] dropped in sorted.AsSpan(Limit))
            {
                _items.Remove(dropped);
                _memory?.Give(BytesOf(dropped));
            }
        }

        return true;
    }

    /// <summary>The strings within the limit, sorted bytewise.</summary>
    public IReadOnlyList<string> ToSortedStrings() => Array.ConvertAll(Sort()[..Math.Min(_items.Count, Limit)], Text.UTF8.GetString);

    private static long BytesOf(ReadOnlySpan<byte> text) => (3L * text.Length) + BytesPerItem; // once as UTF-8 and once as UTF-16

    private byte[][] Sort()
    {
        byte[][] sorted = [.. _items];
        for (int i = 1; i < sorted.Length; i++)
        {
            if (sorted[i - 1].AsSpan().SequenceCompareTo(sorted[i]) > 0) // the values of a single block arrive sorted
            {
                Array.Sort(sorted, static (left, right) => left.AsSpan().SequenceCompareTo(right));
                break;
            }
        }

        return sorted;
    }
}
