using System.Buffers;
using Tsdb.AspNetCore.Transport.Requests;
using Tsdb.Server.Clustering.Forwarding;
using Tsdb.Server.Tests.Configuration;

namespace Tsdb.Server.Tests.Clustering;

public sealed class ReplayBufferTests
{
    [TestCase(300_000, 0, true)]
    [TestCase(299_999, 0, false)]
    [TestCase(300_000, 400_000, false)]
    public void Append_Body_IsKeptWithinItsLimitAndHalfOfTheBudget(long maxBytes, long takenBytes, bool isKept)
    {
        using var budget = new RequestBudget(SettingTests.Read(("Http:MaxTotalRequestBytes", "1MiB")));
        budget.TryReserve(takenBytes);
        byte[] body = new byte[300_000];
        new Random(1).NextBytes(body);

        using (var replay = new ReplayBuffer(budget, maxBytes))
        {
            Array.ForEach([.. body.Chunk(7_001)], part => replay.Append(new ReadOnlySequence<byte>(part)));

            Assert.That(replay.IsComplete, Is.EqualTo(isKept));
            Assert.That(replay.Segments.SelectMany(segment => segment.ToArray()).SequenceEqual(isKept ? body : []));
        }

        Assert.That(budget.UsedBytes, Is.EqualTo(takenBytes));
    }
}
