using System.Buffers;
using System.Buffers.Binary;
using Tsdb.Model.Files;

namespace Tsdb.Tool.PrometheusData;

/// <summary>
/// The file <c>index</c> of a block, versions 1 and 2 (prometheus/prometheus, <c>tsdb/docs/format/index.md</c>): its series in the order of their labels.
/// Not thread-safe.
/// </summary>
internal sealed class BlockIndex
{
    private const uint Magic = 0xBAAAD700;
    private const int HeaderBytes = 5;
    private const int TocBytes = 52;
    private const int SeriesAlignment = 16;

    private readonly string _path;
    private readonly byte[] _file;
    private readonly DamageLog _damages;
    private readonly Dictionary<uint, (int Offset, int Length)> _symbols = [];
    private readonly LabelBytes _labels = new();
    private byte[] _postings = []; // references of all series, 4 bytes each
    private byte _version;

    private BlockIndex(string path, byte[] file, DamageLog damages)
    {
        _path = path;
        _file = file;
        _damages = damages;
    }

    /// <summary>How many series there are.</summary>
    public int Count => _postings.Length / sizeof(uint);

    /// <summary>Opens an index and reports any corruption. Returns null if no series can be recovered.</summary>
    public static BlockIndex? Open(IFileSystem files, string path, DamageLog damages)
    {
        var index = new BlockIndex(path, WholeFile.Read(files, path), damages);
        (long offset, string? fault) = index.ReadTables();
        if (fault is null)
        {
            return index;
        }

        bool hasSeries = index.TryFindSeries();
        damages.Add(path, offset, fault + (hasSeries ? $"; recovered {index.Count} series by scanning the index" : "; skipping the block"));
        return hasSeries ? index : null;
    }

    /// <summary>Reads a series. If it is corrupt, reports that and returns null.</summary>
    public IndexedSeries? Read(int number)
    {
        uint reference = BinaryPrimitives.ReadUInt32BigEndian(_postings.AsSpan(number * sizeof(uint)));
        ulong offset = _version == 1 ? reference : (ulong)reference * SeriesAlignment;
        IndexedSeries? series = null;
        if (offset < (ulong)_file.Length)
        {
            var head = new FieldReader(_file.AsSpan((int)offset));
            ulong length = head.Uvarint();
            ReadOnlySpan<byte> rest = _file.AsSpan(_file.Length - head.Left);
            series = !head.IsBad && WholeFile.TryChecked(rest, length, out ReadOnlySpan<byte> entry) ? Parse(reference, entry) : null;
        }

        if (series is null)
        {
            _damages.Add(_path, (long)offset, "malformed series entry or checksum mismatch; skipping the series in this block");
        }

        return series;
    }

    private (long Offset, string? Fault) ReadTables()
    {
        ReadOnlySpan<byte> file = _file;
        if (file.Length < HeaderBytes + TocBytes || BinaryPrimitives.ReadUInt32BigEndian(file) != Magic)
        {
            return (0, "invalid index header");
        }

        _version = file[4];
        if (_version is not (1 or 2))
        {
            return (4, $"unsupported index version {_version} (supported: 1 and 2)");
        }

        long tocOffset = file.Length - TocBytes;
        if (!WholeFile.TryChecked(file[^TocBytes..], TocBytes - sizeof(uint), out ReadOnlySpan<byte> toc))
        {
            return (tocOffset, "checksum mismatch in the table of contents");
        }

        ulong symbols = BinaryPrimitives.ReadUInt64BigEndian(toc);
        ulong postingsTable = BinaryPrimitives.ReadUInt64BigEndian(toc[40..]);
        if (!TryReadSymbols(symbols))
        {
            return ((long)symbols, "malformed symbol table or checksum mismatch");
        }

        return TryReadPostings(postingsTable) ? (0, null) : ((long)postingsTable, "malformed all-series posting list or checksum mismatch");
    }

    // Version 1 references symbols by file offset, version 2 by index.
    private bool TryReadSymbols(ulong offset)
    {
        if (!WholeFile.TrySection(_file, offset, out ReadOnlySpan<byte> section))
        {
            return false;
        }

        var reader = new FieldReader(section);
        uint count = reader.U32();
        int sectionEnd = (int)offset + sizeof(uint) + section.Length;
        for (uint i = 0; i < count && !reader.IsBad; i++)
        {
            int start = sectionEnd - reader.Left;
            int length = reader.Text().Length;
            _symbols[_version == 1 ? (uint)start : i] = (sectionEnd - reader.Left - length, length);
        }

        return !reader.IsBad;
    }

    // The posting list of the empty label pair names every series, in order.
    private bool TryReadPostings(ulong tableOffset)
    {
        if (!WholeFile.TrySection(_file, tableOffset, out ReadOnlySpan<byte> table))
        {
            return false;
        }

        var reader = new FieldReader(table);
        uint count = reader.U32();
        for (uint i = 0; i < count && !reader.IsBad; i++)
        {
            ulong names = reader.Uvarint();
            int nameLength = names == 2 ? reader.Text().Length : -1;
            int valueLength = reader.Text().Length;
            ulong offset = reader.Uvarint();
            if (nameLength == 0 && valueLength == 0)
            {
                return !reader.IsBad && TryReadPostingList(offset);
            }
        }

        return !reader.IsBad;
    }

    private bool TryReadPostingList(ulong offset)
    {
        if (!WholeFile.TrySection(_file, offset, out ReadOnlySpan<byte> list) || list.Length < sizeof(uint))
        {
            return false;
        }

        _postings = list[sizeof(uint)..].ToArray();
        return _postings.Length == (long)BinaryPrimitives.ReadUInt32BigEndian(list) * sizeof(uint);
    }

    // A truncated file lacks its trailing tables, but the symbols and the series after them can be read sequentially.
    private bool TryFindSeries()
    {
        _symbols.Clear();
        if (_version != 2 || !TryReadSymbols(HeaderBytes))
        {
            return false;
        }

        var found = new ArrayBufferWriter<byte>();
        long position = HeaderBytes + sizeof(uint) + BinaryPrimitives.ReadUInt32BigEndian(_file.AsSpan(HeaderBytes)) + sizeof(uint);
        while ((position = (position + SeriesAlignment - 1) / SeriesAlignment * SeriesAlignment) < _file.Length)
        {
            var head = new FieldReader(_file.AsSpan((int)position));
            ulong length = head.Uvarint();
            if (head.IsBad || length == 0 || !WholeFile.TryChecked(_file.AsSpan(_file.Length - head.Left), length, out _))
            {
                break;
            }

            BinaryPrimitives.WriteUInt32BigEndian(found.GetSpan(sizeof(uint)), (uint)(position / SeriesAlignment));
            found.Advance(sizeof(uint));
            position = _file.Length - head.Left + (long)length + sizeof(uint);
        }

        _postings = found.WrittenSpan.ToArray();
        return Count > 0;
    }

    private IndexedSeries? Parse(uint reference, ReadOnlySpan<byte> entry)
    {
        var reader = new FieldReader(entry);
        _labels.Clear();
        int labelCount = reader.Count(2);
        for (int i = 0; i < labelCount; i++)
        {
            if (!_symbols.TryGetValue((uint)reader.Uvarint(), out (int Offset, int Length) name)
                || !_symbols.TryGetValue((uint)reader.Uvarint(), out (int Offset, int Length) value))
            {
                return null;
            }

            _labels.Add(_file.AsSpan(name.Offset, name.Length), _file.AsSpan(value.Offset, value.Length));
        }

        ulong[] chunks = new ulong[reader.Count(3)];
        for (int i = 0; i < chunks.Length; i++)
        {
            // The times are those of the samples, which are read anyway.
            _ = i == 0 ? (ulong)reader.Varint() : reader.Uvarint();
            reader.Uvarint();
            chunks[i] = i == 0 ? reader.Uvarint() : unchecked(chunks[i - 1] + (ulong)reader.Varint());
        }

        return !reader.IsBad && _labels.Build() is { } labels ? new IndexedSeries(reference, labels, chunks) : null;
    }
}
