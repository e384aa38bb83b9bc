using System.IO.Hashing;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Blocks.Lookup;
using Tsdb.Storage.Blocks.Writing.Files;

namespace Tsdb.Storage.Blocks.Writing.Lookup;

/// <summary>Builds the Bloom filter section of a block; see <see cref="BloomFilter"/>. Not thread-safe.</summary>
/// <param name="scratch">Buffers the hashes, because the filter's size depends on their count.</param>
internal sealed class BloomFilterBuilder(ScratchSpace scratch)
{
    private readonly ScratchFile _hashes = scratch.Create();

    /// <summary>Adds a distinct name=value pair.</summary>
    /// <param name="label">Its canonical bytes.</param>
    public void Add(ReadOnlySpan<byte> label) => _hashes.WriteUInt64(XxHash3.HashToUInt64(label));

    /// <summary>Writes the section.</summary>
    public void Write(BlockFileWriter file)
    {
        byte[] groups = new byte[BloomFilter.LengthFor(_hashes.LengthBytes / sizeof(ulong))];
        var hashes = new ScratchReader(_hashes);
        while (hashes.Remaining > 0)
        {
            BloomFilter.Add(hashes.ReadUInt64(), groups);
        }

        file.WriteSection(SectionType.BloomFilter, groups);
    }
}
