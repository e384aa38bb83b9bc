using System.Runtime.InteropServices;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;

namespace Tsdb.Monitoring.Scraping;

/// <summary>The series texts of one target, each with what became of it. Not thread-safe.</summary>
/// <remarks>
/// Each entry remembers the one that followed it, so a known line costs one comparison. The hash index exists only during a scrape in which that fails.
/// </remarks>
internal sealed class SeriesCache : IAlternateEqualityComparer<ReadOnlySpan<byte>, int>, IEqualityComparer<int>
{
    private readonly List<Entry> _entries = [];
    private readonly List<byte> _text = [];
    private HashSet<int>? _index;
    private int _first;
    private int _previous = -1;

    public Span<Entry> Entries => CollectionsMarshal.AsSpan(_entries);

    private ref int Next => ref _previous < 0 ? ref _first : ref Entries[_previous].Next;

    public ReadOnlySpan<byte> TextOf(int entry) => CollectionsMarshal.AsSpan(_text).Slice(Entries[entry].Offset, Entries[entry].Length);

    /// <summary>Returns the expected entry if a line starts with its text, a space and a value; otherwise -1.</summary>
    public int FindExpected(ReadOnlySpan<byte> line)
    {
        int next = Next;
        return next < _entries.Count && TextOf(next) is var text && line.Length > text.Length + 1 && line[text.Length] == ' '
            && line[text.Length + 1] is > (byte)' ' and not (byte)'{' && line.StartsWith(text)
            ? _previous = next
            : -1;
    }

    /// <summary>Returns the entry of a text; -1 if there is none.</summary>
    public int Find(ReadOnlySpan<byte> text)
    {
        if (Next < _entries.Count && TextOf(Next).SequenceEqual(text))
        {
            return _previous = Next;
        }

        _index ??= new HashSet<int>(Enumerable.Range(0, _entries.Count), this);
        return _index.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(text, out int found) ? _previous = Next = found : -1;
    }

    /// <summary>Adds a text that <see cref="Find"/> did not find, without a series yet.</summary>
    public int Add(ReadOnlySpan<byte> text, MetricType type, bool isDropped)
    {
        int added = _entries.Count;
        _entries.Add(new Entry { Offset = _text.Count, Length = text.Length, Type = type, Next = added + 1, Owner = isDropped ? Entry.Dropped : added });
        _text.AddRange(text);
        _index!.Add(added);
        return _previous = Next = added;
    }

    /// <summary>Ends a scrape, and keeps only the first entries.</summary>
    public void End(int count)
    {
        if (count < _entries.Count)
        {
            CollectionsMarshal.SetCount(_text, _entries[count].Offset);
            CollectionsMarshal.SetCount(_entries, count);
        }

        if (_index is not null)
        {
            _entries.TrimExcess();
            _text.TrimExcess();
        }

        (_index, _previous) = (null, -1);
    }

    bool IEqualityComparer<int>.Equals(int x, int y) => x == y;

    int IEqualityComparer<int>.GetHashCode(int obj) => GetHashCode(TextOf(obj));

    public bool Equals(ReadOnlySpan<byte> alternate, int other) => alternate.SequenceEqual(TextOf(other));

    public int GetHashCode(ReadOnlySpan<byte> alternate)
    {
        var hash = new HashCode();
        hash.AddBytes(alternate);
        return hash.ToHashCode();
    }

    int IAlternateEqualityComparer<ReadOnlySpan<byte>, int>.Create(ReadOnlySpan<byte> alternate) => throw new NotSupportedException();

    /// <summary>One series text.</summary>
    [StructLayout(LayoutKind.Auto)]
    internal struct Entry
    {
        /// <summary>The <see cref="Owner"/> of a series that relabeling drops.</summary>
        public const int Dropped = -1;

        /// <summary>The <see cref="Owner"/> of a series that a limit of the server rejects. Each scrape that has it tries again.</summary>
        public const int Rejected = -2;

        public int Offset;
        public int Length;
        public int Next;

        /// <summary>The first entry with the same stored labels. Only that one has the following fields.</summary>
        public int Owner;

        public SeriesHandle Handle;

        public NewestSample Newest;

        /// <summary>The type of its family, which its labels depend on.</summary>
        public MetricType Type;

        /// <summary>True if the current scrape has a sample of it.</summary>
        public bool IsScraped;

        /// <summary>True if the current scrape makes it a series that needs a staleness marker when it ends.</summary>
        public bool IsTracked;

        /// <summary>True if the last stored scrape did.</summary>
        public bool IsLive;
    }
}
