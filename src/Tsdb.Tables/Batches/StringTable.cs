using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using System.Runtime.Intrinsics;
using System.Text;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;

namespace Tsdb.Tables.Batches;

/// <summary>The UTF-8 strings that the codes of a column refer to. They may repeat, and some may be unused.</summary>
/// <remarks>Only reading it, and importing from it, is thread-safe.</remarks>
internal sealed class StringTable(BatchMemory memory)
{
    private const int ShortBytes = 32; // copying this much per row is faster than finding the strings that are used

    private byte[] _bytes = [];
    private (int Start, int Length)[] _entries = [];
    private int _lengthBytes;
    private string?[]? _decoded;
    private int[] _importedAs = []; // by code, during an import from this table; otherwise -1
    private long[] _used = []; // during an import into this table, the codes of the other
    private int[] _ends = [];

    public int Count { get; private set; }

    public long SizeBytes => _lengthBytes + (2L * sizeof(int) * Count);

    public bool HasEmpty => Array.FindIndex(_entries, 0, Count, entry => entry.Length == 0) >= 0;

    public ReadOnlySpan<byte> this[long code]
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get
        {
            (int start, int length) = _entries[code];
            return new ReadOnlySpan<byte>(_bytes, start, length);
        }
    }

    /// <summary>Packs a string of up to 7 bytes into a word: its bytes from the lowest on, and its length in the highest. False for a longer one.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryPack(int code, out long word)
    {
        (int start, int length) = _entries[code];
        if (length >= sizeof(long))
        {
            word = 0;
            return false;
        }

        // One read without a branch on the length, which the CPU could not predict. The array is never shorter than a word.
        int from = Math.Min(start, _bytes.Length - sizeof(long));
        long bits = length == 0 ? 0 : BinaryPrimitives.ReadInt64LittleEndian(_bytes.AsSpan(from)) >>> (8 * (start - from));
        word = (bits & ((1L << (8 * length)) - 1)) | ((long)length << 56);
        return true;
    }

    /// <summary>Returns the bytes of some strings together.</summary>
    public long LengthOf(ReadOnlySpan<long> codes)
    {
        ((int Start, int Length)[] entries, long total) = (_entries, 0);
        foreach (long code in codes)
        {
            total += entries[code].Length;
        }

        return total;
    }

    /// <summary>Fills a span from an offset to its end with some strings, and sets the end of each.</summary>
    public void Concatenate(ReadOnlySpan<long> codes, Span<byte> text, int offset, Span<int> ends)
    {
        ((int Start, int Length)[] entries, byte[] bytes, int width) = (_entries, _bytes, Vector128<byte>.Count);
        for (int i = 0; i < codes.Length; i++)
        {
            // One vector is several times as fast as a copy of the exact length. The next strings overwrite the surplus.
            (int start, int length) = entries[codes[i]];
            if (length <= width && start <= bytes.Length - width && offset <= text.Length - width)
            {
                Vector128.Create(bytes, start).CopyTo(text[offset..]);
            }
            else
            {
                bytes.AsSpan(start, length).CopyTo(text[offset..]);
            }

            ends[i] = offset += length;
        }
    }

    /// <summary>Returns the first code, from a given one, whose string may contain some bytes; <see cref="Count"/> if there is none.</summary>
    public int FindCandidate(ReadOnlySpan<byte> infix, int code)
    {
        if (infix.IsEmpty || code == Count)
        {
            return code;
        }

        // The strings are stored in the order of their codes.
        int start = _entries[code].Start;
        int found = _bytes.AsSpan(start.._lengthBytes).IndexOf(infix);
        if (found < 0)
        {
            return Count;
        }

        while (code + 1 < Count && _entries[code + 1].Start <= start + found)
        {
            code++;
        }

        return code;
    }

    /// <summary>Returns a string, which all rows with its code share.</summary>
    public string Decode(long code)
    {
        string?[] decoded = _decoded ??= new string?[Count];
        return code < decoded.Length ? decoded[code] ??= Encoding.UTF8.GetString(this[code]) : Encoding.UTF8.GetString(this[code]);
    }

    public void Clear() => (Count, _lengthBytes, _decoded) = (0, 0, null);

    /// <summary>Adds a string, and returns its code. One that equals the last gets the same code.</summary>
    public int Add(string text)
    {
        Span<byte> bytes = AddEntry(Encoding.UTF8.GetByteCount(text));
        Encoding.UTF8.GetBytes(text, bytes);
        if (Count > 1 && bytes.SequenceEqual(this[Count - 2]))
        {
            (Count, _lengthBytes) = (Count - 1, _lengthBytes - bytes.Length);
        }

        return Count - 1;
    }

    /// <inheritdoc cref="Add(string)"/>
    public int Add(ReadOnlySpan<byte> text)
    {
        if (Count == 0 || !text.SequenceEqual(this[Count - 1]))
        {
            text.CopyTo(AddEntry(text.Length));
        }

        return Count - 1;
    }

    /// <summary>Replaces the strings by those of a stored dictionary, whose numbers become the codes. Returns false if it has other values too.</summary>
    public bool TryLoad(in OpaqueEntries stored)
    {
        Clear();
        Span<(int, int)> entries = memory.Reserve(ref _entries, stored.EntryCount);
        ReadOnlySpan<int> bounds = stored.Bounds;
        ReadOnlySpan<byte> bytes = stored.Bytes;
        for (int i = 0; i < entries.Length; i++)
        {
            if (bounds[i] == bounds[i + 1] || bytes[bounds[i]] != OpaqueValue.TextTag)
            {
                return false;
            }

            entries[i] = (bounds[i] + 1, bounds[i + 1] - bounds[i] - 1);
        }

        bytes.CopyTo(memory.Reserve(ref _bytes, bytes.Length));
        (Count, _lengthBytes) = (entries.Length, bytes.Length);
        return true;
    }

    /// <summary>Adds the strings of a column, and sets the codes that its rows of text have here.</summary>
    public void Import(in ColumnVector column, Span<long> codes)
    {
        StringTable source = column.Strings!;
        if (column.IsUniform && source.Count <= codes.Length && source._lengthBytes <= (long)ShortBytes * codes.Length)
        {
            ImportAll(source, codes);
            return;
        }

        lock (source)
        {
            ImportUsed(source, column, codes);
        }
    }

    private void ImportUsed(StringTable source, in ColumnVector column, Span<long> codes)
    {
        Span<int> importedAs = source.BeginImport();
        Span<long> used = memory.Reserve(ref _used, codes.Length);
        int count = 0;
        for (int row = 0; row < codes.Length; row++)
        {
            if (column.TypeAt(row) == FieldType.Text)
            {
                ref int code = ref importedAs[(int)codes[row]];
                if (code < 0)
                {
                    code = Count + count;
                    used[count++] = codes[row];
                }

                codes[row] = code;
            }
        }

        foreach (long code in used[..count])
        {
            importedAs[(int)code] = -1;
        }

        AddAll(source, used[..count]);
    }

    private void AddAll(StringTable source, ReadOnlySpan<long> codes)
    {
        Span<int> ends = memory.Reserve(ref _ends, codes.Length);
        source.Concatenate(codes, memory.Reserve(ref _bytes, _lengthBytes + source.LengthOf(codes), _lengthBytes), _lengthBytes, ends);
        Span<(int, int)> entries = memory.Reserve(ref _entries, Count + codes.Length, Count)[Count..];
        int start = _lengthBytes;
        for (int i = 0; i < entries.Length; start = ends[i++])
        {
            entries[i] = (start, ends[i] - start);
        }

        (Count, _lengthBytes) = (Count + codes.Length, start);
    }

    private Span<int> BeginImport()
    {
        if (_importedAs.Length < Count)
        {
            memory.Reserve(ref _importedAs, Count);
            _importedAs.AsSpan().Fill(-1);
        }

        return _importedAs;
    }

    private void ImportAll(StringTable source, Span<long> codes)
    {
        (int firstCode, int firstByte) = (Count, _lengthBytes);
        source._bytes.AsSpan(0, source._lengthBytes).CopyTo(memory.Reserve(ref _bytes, (long)firstByte + source._lengthBytes, firstByte)[firstByte..]);
        Span<(int, int)> entries = memory.Reserve(ref _entries, firstCode + source.Count, firstCode)[firstCode..];
        for (int i = 0; i < entries.Length; i++)
        {
            entries[i] = (firstByte + source._entries[i].Start, source._entries[i].Length);
        }

        for (int row = 0; firstCode > 0 && row < codes.Length; row++)
        {
            codes[row] += firstCode;
        }

        (Count, _lengthBytes) = (firstCode + source.Count, firstByte + source._lengthBytes);
    }

    private Span<byte> AddEntry(int length)
    {
        Span<byte> bytes = memory.Reserve(ref _bytes, (long)_lengthBytes + length, _lengthBytes)[_lengthBytes..];
        memory.Reserve(ref _entries, Count + 1, Count)[Count] = (_lengthBytes, length);
        (Count, _lengthBytes) = (Count + 1, _lengthBytes + length);
        return bytes;
    }
}
