using System.Threading.Channels;
using Tsdb.Model.Time;

namespace Tsdb.Embedded.Tests;

public sealed class BackgroundProbeTests
{
    [Test]
    public async Task Read_ProbeHangs_ReturnsTheLastResultWithoutWaitingAgain()
    {
        var results = Channel.CreateUnbounded<string>();
        var probe = new BackgroundProbe<string>(stop => results.Reader.ReadAsync(stop).AsTask(), "unknown", "timed out");

        Assert.That(await probe.ReadAsync(CancellationToken.None), Is.EqualTo("unknown"));
        Assert.That(probe.ReadAsync(CancellationToken.None).IsCompletedSuccessfully, Is.True);

        await results.Writer.WriteAsync("late");
        Assert.That(() => probe.ReadAsync(CancellationToken.None), Is.EqualTo("late").After(5000, 10));
    }
}
