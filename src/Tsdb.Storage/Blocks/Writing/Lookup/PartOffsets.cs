using Tsdb.Storage.Records;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>The table of restart offsets that precedes a section's data. Not thread-safe.</summary>
internal sealed class PartOffsets
{
    private readonly List<uint> _offsets = [];

    /// <summary>Adds the next offset.</summary>
    /// <param name="offsetBytes">Relative to the start of the data.</param>
    public void Add(long offsetBytes) => _offsets.Add((uint)offsetBytes); // a section that overflows this is rejected as too long

    /// <summary>Appends the offsets to the section's header, rebased to the start of that header.</summary>
    public void WriteTo(PayloadBuilder head)
    {
        uint start = (uint)(head.LengthBytes + (_offsets.Count * sizeof(uint)));
        foreach (uint offset in _offsets)
        {
            head.WriteUInt32(start + offset);
        }
    }
}
