using Tsdb.Model.Placement;

namespace Tsdb.Model.Tests.Placement;

public sealed class ShardSetTests
{
    [Test]
    public void Of_Shards_ContainsExactlyThese()
    {
        ShardSet set = Of(0, 1, 2, 9, 1023, 9);

        Assert.That(set.Count, Is.EqualTo(5));
        Assert.That(set.ToString(), Is.EqualTo("0-2,9,1023"));
        Assert.That(set.Bitmap[..2].ToArray(), Is.EqualTo(new byte[] { 0b111, 0b10 }));
        Assert.That(ShardSet.FromBitmap(set.Bitmap), Is.EqualTo(set).And.Not.EqualTo(ShardSet.All));
        Assert.That(ShardSet.All.ToString(), Is.EqualTo("0-1023"));
    }

    [Test]
    public void Overlaps_NeedsACommonShard()
    {
        Assert.That(Of(1, 700).Overlaps(Of(700)), Is.True);
        Assert.That(Of(1, 700).Overlaps(Of(0, 701)), Is.False);
    }

    [Test]
    public void Create_InvalidInput_Throws()
    {
        Assert.Throws<ArgumentOutOfRangeException>(() => Of(1024));
        Assert.Throws<ArgumentOutOfRangeException>(() => ShardSet.FromBitmap(new byte[127]));
    }

    private static ShardSet Of(params ushort[] shards) => ShardSet.Of(shards.Select(shard => new VirtualShard(shard)));
}
