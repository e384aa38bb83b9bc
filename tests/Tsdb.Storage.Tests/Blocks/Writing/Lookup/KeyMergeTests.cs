using Tsdb.Storage.Blocks.Writing.Lookup;

namespace Tsdb.Storage.Tests.Blocks.Writing.Lookup;

public sealed class KeyMergeTests
{
    [Test]
    public void MoveNext_AnySequences_YieldsEachKeyOnceWithItsSources([Range(1, 60)] int seed)
    {
        var random = new Random(seed);
        string[][] sequences = [.. Enumerable.Range(0, random.Next(1, 20)).Select(_ => KeysOf(random))];
        var expected = sequences.SelectMany((keys, i) => keys.Select(key => (Key: key, Holder: i)))
            .GroupBy(one => one.Key, one => one.Holder)
            .OrderBy(group => group.Key, StringComparer.Ordinal)
            .Select(group => $"{group.Key}: {string.Join(' ', group)}");

        var merge = new KeyMerge<Keys>([.. sequences.Select(keys => new Keys(keys))]);
        var found = new List<string>();
        while (merge.MoveNext())
        {
            found.Add($"{System.Text.Encoding.ASCII.GetString(merge.Key)}: {string.Join(' ', merge.Holders.ToArray())}");
        }

        Assert.That(found, Is.EqualTo(expected));
    }

    // A small alphabet, so that keys are often equal or prefixes of each other.
    private static string[] KeysOf(Random random) =>
        [.. Enumerable.Range(0, random.Next(12))
            .Select(_ => new string('a', random.Next(4)) + (char)('a' + random.Next(3))).Distinct().Order(StringComparer.Ordinal)];

    private sealed class Keys(string[] keys) : IKeySequence
    {
        private int _next;

        public ReadOnlySpan<byte> Key => System.Text.Encoding.ASCII.GetBytes(keys[_next - 1]);

        public bool MoveNext() => _next++ < keys.Length;
    }
}
