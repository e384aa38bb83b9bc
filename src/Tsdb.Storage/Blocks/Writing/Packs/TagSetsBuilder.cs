using System.Runtime.InteropServices;
using Tsdb.Storage.Blocks.Packs;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Writing.Packs;

/// <summary>Collects tag sets in any order, and writes the distinct ones as <see cref="TagSets"/>. Single use; not thread-safe.</summary>
internal sealed class TagSetsBuilder
{
    private readonly List<Tag> _tags = [];

    /// <summary>The number of tag sets that were added, including repeated ones.</summary>
    public int Count { get; private set; }

    public int TagCount => _tags.Count;

    /// <summary>Returns the index of a tag, which is added if it is new.</summary>
    public int TagOf(ReadOnlySpan<byte> name)
    {
        for (int i = 0; i < _tags.Count; i++)
        {
            if (name.SequenceEqual(_tags[i].Name))
            {
                return i;
            }
        }

        _tags.Add(new Tag(name.ToArray(), new TextSet(), [.. new int[Count]]));
        return _tags.Count - 1;
    }

    /// <summary>Returns the code of a value. One that no tag set gets is not written.</summary>
    public int CodeOf(int tag, ReadOnlySpan<byte> value) => _tags[tag].Values.GetOrAdd(value);

    /// <summary>Returns true if these are the codes of the last tag set.</summary>
    public bool IsLast(ReadOnlySpan<int> codes)
    {
        for (int i = 0; i < _tags.Count && Count > 0; i++)
        {
            if (_tags[i].Codes[^1] != codes[i])
            {
                return false;
            }
        }

        return Count > 0;
    }

    /// <summary>Adds a tag set, given as a code for each tag; 0 for one that it lacks.</summary>
    public void Add(ReadOnlySpan<int> codes)
    {
        for (int i = 0; i < _tags.Count; i++)
        {
            _tags[i].Codes.Add(codes[i]);
        }

        Count++;
    }

    /// <summary>Writes the distinct tag sets.</summary>
    /// <returns>The indexes of all that were added, sorted; and where in that list each distinct one starts, followed by its end.</returns>
    public (int[] Sorted, int[] Starts) Write(PayloadBuilder payload)
    {
        Tag[] tags = [.. _tags.Where(tag => CollectionsMarshal.AsSpan(tag.Codes).ContainsAnyExcept(0)).OrderBy(tag => tag.Name, TagSets.ByName)];
        int[][] values = Array.ConvertAll(tags, SortValues);
        int[] sorted = [.. Enumerable.Range(0, Count)];
        if (!AreInOrder(tags))
        {
            for (int i = tags.Length - 1; i >= 0; i--)
            {
                sorted = SortByCode(sorted, CollectionsMarshal.AsSpan(tags[i].Codes), values[i].Length);
            }
        }

        int[] starts = FindStarts(tags, sorted);
        int[] codes = new int[starts.Length - 1];
        payload.WriteVarint((uint)codes.Length);
        payload.WriteVarint((uint)tags.Length);
        foreach ((Tag tag, int[] order) in tags.Zip(values))
        {
            for (int tagSet = 0; tagSet < codes.Length; tagSet++)
            {
                codes[tagSet] = tag.Codes[sorted[starts[tagSet]]];
            }

            WriteValues(tag, order, payload);
            WriteCodes(codes, order.Length, payload);
        }

        return (sorted, starts);
    }

    private bool AreInOrder(Tag[] tags)
    {
        for (int i = 1; i < Count; i++)
        {
            int order = 0;
            for (int tag = 0; tag < tags.Length && order == 0; tag++)
            {
                order = tags[tag].Codes[i] - tags[tag].Codes[i - 1];
            }

            if (order < 0)
            {
                return false;
            }
        }

        return true;
    }

    // Returns the empty value and those in use. Also replaces the codes by the ranks of their values.
    private static int[] SortValues(Tag tag)
    {
        bool[] isUsed = new bool[tag.Values.Count];
        foreach (int code in tag.Codes)
        {
            isUsed[code] = true;
        }

        int[] order = Array.FindAll(tag.Values.Sort(), code => code == 0 || isUsed[code]);
        int[] ranks = new int[isUsed.Length];
        for (int rank = 0; rank < order.Length; rank++)
        {
            ranks[order[rank]] = rank;
        }

        foreach (ref int code in CollectionsMarshal.AsSpan(tag.Codes))
        {
            code = ranks[code];
        }

        return order;
    }

    // A stable counting sort.
    private static int[] SortByCode(int[] items, ReadOnlySpan<int> codes, int codeCount)
    {
        int[] places = new int[codeCount + 1];
        foreach (int code in codes)
        {
            places[code + 1]++;
        }

        for (int code = 1; code < places.Length; code++)
        {
            places[code] += places[code - 1];
        }

        int[] sorted = new int[items.Length];
        foreach (int item in items)
        {
            sorted[places[codes[item]]++] = item;
        }

        return sorted;
    }

    private static int[] FindStarts(Tag[] tags, int[] sorted)
    {
        bool[] differs = new bool[sorted.Length];
        foreach (Tag tag in tags)
        {
            ReadOnlySpan<int> codes = CollectionsMarshal.AsSpan(tag.Codes);
            for (int i = 1; i < sorted.Length; i++)
            {
                differs[i] |= codes[sorted[i]] != codes[sorted[i - 1]];
            }
        }

        return [.. Enumerable.Range(0, sorted.Length).Where(i => i == 0 || differs[i]), sorted.Length];
    }

    private static void WriteValues(Tag tag, int[] order, PayloadBuilder payload)
    {
        int[] bounds = new int[order.Length + 1];
        for (int code = 0; code < order.Length; code++)
        {
            bounds[code + 1] = bounds[code] + tag.Values[order[code]].Length;
        }

        payload.WriteSized(tag.Name);
        payload.WriteVarint((uint)order.Length);
        FixedWidthInts.Write(payload, bounds);
        foreach (int number in order)
        {
            payload.Write(tag.Values[number]);
        }
    }

    private static void WriteCodes(int[] codes, int codeCount, PayloadBuilder payload)
    {
        FixedWidthInts.Write(payload, codes);
        int[] all = [.. Enumerable.Range(0, codes.Length)];
        int[] byCode = SortByCode(all, codes, codeCount);
        bool isSorted = byCode.AsSpan().SequenceEqual(all);
        payload.WriteByte(isSorted ? (byte)0 : (byte)1);
        if (!isSorted)
        {
            FixedWidthInts.Write(payload, byCode);
        }
    }

    private sealed record Tag(byte[] Name, TextSet Values, List<int> Codes);
}
