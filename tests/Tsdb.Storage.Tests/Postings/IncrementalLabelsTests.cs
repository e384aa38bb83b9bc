using Tsdb.Model.Labels;
using Tsdb.Storage.Postings;

namespace Tsdb.Storage.Tests.Postings;

public sealed class IncrementalLabelsTests
{
    [Test]
    public void Text_PairsChangeMoveAndDisappear_EqualsTheirConcatenation([Range(1, 5)] int seed)
    {
        var random = new Random(seed);
        var labels = new IncrementalLabels();
        uint[] pairs = new uint[30];
        int kept = 0;
        for (int series = 0; series < 2000; series++)
        {
            pairs[random.Next(pairs.Length)] = (uint)random.Next(12);
            pairs[random.Next(pairs.Length)] = (uint)random.Next(12);
            uint[] present = pairs[..random.Next(pairs.Length + 1)];

            labels.Begin();
            foreach (uint pair in present)
            {
                if (labels.TryKeep(pair))
                {
                    kept++;
                }
                else
                {
                    labels.Add(pair, TextOf(pair));
                }
            }

            Assert.That(labels.Text.SequenceEqual([.. present.SelectMany(TextOf)]), $"Series {series}");
        }

        Assert.That(kept, Is.GreaterThan(5000));
    }

    // Several pairs have each length, and some are omitted.
    private static byte[] TextOf(uint pair) =>
        pair % 4 == 0 ? [] : [(byte)pair, CanonicalLabels.Terminator, .. Enumerable.Repeat((byte)pair, (int)(pair % 4) * 7), CanonicalLabels.Terminator];
}
