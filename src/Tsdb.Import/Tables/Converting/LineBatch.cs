using System.Buffers;
using System.Runtime.InteropServices;
using Tsdb.Import.Lines;

namespace Tsdb.Import.Tables.Converting;

/// <summary>Rows as line protocol. Reusable; not thread-safe.</summary>
internal sealed class LineBatch
{
    private const int FullBytes = 1 << 20;

    private readonly ArrayBufferWriter<byte> _text = new();

    public ReadOnlyMemory<byte> Text => _text.WrittenMemory;

    /// <summary>For each line of the text, the line of the input that it comes from.</summary>
    public List<long> SourceLines { get; } = [];

    public bool IsFull => _text.WrittenCount >= FullBytes;

    /// <summary>Adds a line, without its line feed. Its strings may have some.</summary>
    public void Add(ReadOnlySpan<byte> line, long sourceLine)
    {
        _text.Write(line);
        _text.Write("\n"u8);
        for (int feeds = line.Count((byte)'\n'); feeds >= 0; feeds--)
        {
            SourceLines.Add(sourceLine);
        }
    }

    public void Clear()
    {
        _text.ResetWrittenCount();
        SourceLines.Clear();
    }

    public void WriteTo(Spool spool)
    {
        spool.Write(MemoryMarshal.AsBytes<int>([_text.WrittenCount, SourceLines.Count]));
        spool.Write(_text.WrittenSpan);
        spool.Write(MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(SourceLines)));
    }

    /// <summary>Replaces the rows by the next ones that <see cref="WriteTo"/> has written.</summary>
    public void ReadFrom(Stream spooled)
    {
        Span<int> lengths = [0, 0];
        spooled.ReadExactly(MemoryMarshal.AsBytes(lengths));
        Clear();
        spooled.ReadExactly(_text.GetSpan(lengths[0])[..lengths[0]]);
        _text.Advance(lengths[0]);
        CollectionsMarshal.SetCount(SourceLines, lengths[1]);
        spooled.ReadExactly(MemoryMarshal.AsBytes(CollectionsMarshal.AsSpan(SourceLines)));
    }
}
