using Tsdb.Storage.Blocks.Lookup;

namespace Tsdb.Storage.Tests.Blocks.Lookup;

public sealed class PairLookupCacheTests
{
    [Test]
    public void TryFind_MorePairsThanSlots_NeverReturnsWrongPair()
    {
        (int Label, byte[] Value)[] pairs = [.. Enumerable.Range(0, 3000).Select(i => (i % 300, System.Text.Encoding.UTF8.GetBytes($"v{i / 300}")))];
        var found = new PairLookupCache();
        foreach ((int number, (int label, byte[] value)) in pairs.Index())
        {
            found.Add(label, value, (uint)number);
        }

        int[] errors =
        [
            .. pairs.Select((pair, number) => found.TryFind(pair.Label, pair.Value, out uint actual) ? (int)actual - number : (int?)null).OfType<int>(),
        ];

        Assert.That(errors, Is.Not.Empty.And.All.Zero);
    }
}
