using Tsdb.Codecs.Integers;

namespace Tsdb.Codecs.Tests.Integers;

public sealed class ResidualFrameTests
{
    [Test]
    public void RoundTrip_EveryWidthAndLength_GivesTheSame([Values(0, 15, 100)] int followingBytes, [Values] bool hasOutliers)
    {
        var random = new Random(1);
        byte[] bytes = new byte[2048];
        random.NextBytes(bytes);
        for (int width = 1; width <= 64; width++)
        {
            for (int count = 1; count <= ResidualFrame.Length; count++)
            {
                long[] residuals = [.. Enumerable.Range(0, count).Select(_ => Any(hasOutliers && random.Next(20) == 0 ? 64 : width))];
                int length = ResidualFrame.Write(residuals, bytes);
                (long[] read, int position) = (new long[count], 0);

                bool isRead = ResidualFrame.TryRead(bytes.AsSpan(0, length + followingBytes), ref position, read);

                Assert.That(isRead && position == length && read.SequenceEqual(residuals), Is.True, $"{count} residuals of {width} bits");
            }
        }

        long Any(int width) => random.NextInt64(long.MinValue, long.MaxValue) >> (64 - width);
    }
}
