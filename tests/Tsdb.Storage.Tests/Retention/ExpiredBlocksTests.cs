using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Retention;
using Tsdb.Storage.Tests.Compaction;

namespace Tsdb.Storage.Tests.Retention;

public sealed class ExpiredBlocksTests
{
    [Test]
    public void Beyond_WithinLimit_ReturnsNothing() =>
        Assert.That(ExpiredBlocks.Beyond(20, [AnyBlock.Of(0, 1, 1, bytes: 10), AnyBlock.Of(1, 2, 2, bytes: 10)]), Is.Empty);

    [Test]
    public void Beyond_OverLimit_ReturnsEarliestEndingBlocks()
    {
        BlockMeta[] blocks = [AnyBlock.Of(4, 5, 1, bytes: 10), AnyBlock.Of(0, 1, 2, bytes: 10), AnyBlock.Of(2, 3, 3, bytes: 10)];

        Assert.That(ExpiredBlocks.Beyond(19, blocks), Is.EqualTo(new[] { blocks[1], blocks[2] }));
    }

    [Test]
    public void Beyond_BlockOverwritesLongerBlock_DeletesLongerBlockFirst()
    {
        BlockMeta[] blocks = [AnyBlock.Of(0, 8, 1, bytes: 10), AnyBlock.Of(1, 2, 2, bytes: 10), AnyBlock.Of(9, 10, 3, bytes: 10)];

        Assert.That(ExpiredBlocks.Beyond(20, blocks), Is.EqualTo(new[] { blocks[0] }));
    }

    [Test]
    public void Beyond_ZeroLimit_ReturnsAllBlocks() =>
        Assert.That(ExpiredBlocks.Beyond(0, [AnyBlock.Of(0, 1, 1), AnyBlock.Of(0, 3, 2), AnyBlock.Of(1, 2, 3)]), Has.Count.EqualTo(3));
}
