using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Writing.Files;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>
/// Lays out the symbols section: every distinct label name and value, sorted bytewise, numbered in that order, front-coded. Used by one thread.
/// </summary>
/// <remarks>
/// <code>
///  symbol count u32 | restart interval u32 | per restart: offset in the payload u32 | symbols
///  symbol: length of the prefix shared with the previous symbol, varint (0 at a restart) | suffix length, varint | suffix
/// </code>
/// Authoritative: docs/formats/blocks.md#symbols.
/// </remarks>
internal sealed class SymbolsBuilder
{
    /// <summary>Symbols between restart points. A lookup by id reads half of them on average.</summary>
    private const uint RestartInterval = 8;

    private readonly ScratchFile _symbols;
    private readonly SortedTextWriter _texts;
    private readonly PartOffsets _restarts = new();

    /// <summary>Creates an empty builder.</summary>
    /// <param name="scratch">Buffers the symbols until the section is written.</param>
    public SymbolsBuilder(ScratchSpace scratch)
    {
        _symbols = scratch.Create();
        _texts = new SortedTextWriter(_symbols);
    }

    public uint Count { get; private set; }

    /// <summary>Adds the next symbol and returns its number.</summary>
    public uint Add(ReadOnlySpan<byte> text)
    {
        if (Count % RestartInterval == 0)
        {
            _restarts.Add(_symbols.LengthBytes);
            _texts.Restart();
        }

        _texts.Write(text);
        return Count++;
    }

    /// <summary>Writes the section.</summary>
    public void Write(BlockFileWriter file)
    {
        var head = new PayloadBuilder();
        head.WriteUInt32(Count);
        head.WriteUInt32(RestartInterval);
        _restarts.WriteTo(head);
        file.WriteSection(SectionType.Symbols, head.Payload, _symbols);
    }
}
