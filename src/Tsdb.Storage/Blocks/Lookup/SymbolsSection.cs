using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Blocks.Lookup;

/// <summary>The symbols section of a block (see <see cref="Writing.Lookup.SymbolsBuilder"/>). Safe for concurrent use.</summary>
internal sealed class SymbolsSection
{
    private const int RestartsOffset = 8;

    private readonly Section _section;

    /// <summary>Wraps the section and validates its header.</summary>
    public SymbolsSection(Section section)
    {
        _section = section;
        uint count = section.UInt32At(0);
        RestartInterval = section.UInt32At(4);
        bool fits = count <= int.MaxValue && RestartInterval is > 0 and <= byte.MaxValue
            && RestartsOffset + (RestartsOf(count, RestartInterval) * sizeof(uint)) <= section.LengthBytes;
        section.Require(fits, 0, "the counts do not match the section length");
        Count = (int)count;
    }

    /// <summary>The number of symbols; ids start at 0.</summary>
    public int Count { get; }

    /// <summary>Symbols from one restart to the next.</summary>
    public uint RestartInterval { get; }

    public SectionCursor CursorAtRestart(uint restart) => _section.CursorAt(_section.UInt32At(RestartsOffset + ((int)restart * sizeof(uint))));

    /// <summary>Returns a cursor that resumes reading between restart points.</summary>
    public SectionCursor CursorAt(int position) => new(_section, position);

    /// <summary>Returns the id of the first symbol not less than <paramref name="text"/>, or the symbol count.</summary>
    public uint LowerBound(ReadOnlySpan<byte> text, out bool isEqual)
    {
        isEqual = false;
        uint restart = LastRestartNotAbove(text);
        var reader = new SymbolReader(this);
        uint end = (uint)Math.Min(Count, ((long)restart + 1) * RestartInterval);
        for (uint symbol = restart * RestartInterval; symbol < end; symbol++)
        {
            int order = reader.Read(symbol).SequenceCompareTo(text);
            if (order >= 0)
            {
                isEqual = order == 0;
                return symbol;
            }
        }

        return end;
    }

    private static long RestartsOf(uint count, uint interval) => ((long)count + interval - 1) / interval;

    // The symbol at a restart point is stored in full, so it can be compared in place.
    private uint LastRestartNotAbove(ReadOnlySpan<byte> text)
    {
        uint low = 0;
        uint high = (uint)RestartsOf((uint)Count, RestartInterval);
        while (high - low > 1 && high > 0)
        {
            uint middle = low + ((high - low) / 2);
            SectionCursor cursor = CursorAtRestart(middle);
            cursor.Require(cursor.ReadByte() == 0, "a restart point shares a prefix with the previous symbol");
            if (cursor.ReadBytes(cursor.ReadCount(cursor.Remaining)).SequenceCompareTo(text) <= 0)
            {
                low = middle;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }
}
