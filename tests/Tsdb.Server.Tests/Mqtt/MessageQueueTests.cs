using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Time.Testing;
using MQTTnet.Protocol;
using Tsdb.Server.Mqtt;
using Tsdb.Testing.Logging;

namespace Tsdb.Server.Tests.Mqtt;

/// <summary>The batches of a queue, on a simulated clock.</summary>
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
public sealed class MessageQueueTests : IDisposable
{
    private const MqttQualityOfServiceLevel Qos1 = MqttQualityOfServiceLevel.AtLeastOnce;

    private readonly ServiceProvider _services = new ServiceCollection().AddMetrics().BuildServiceProvider();
    private readonly FakeTimeProvider _time = new();
    private readonly ListLogger<MqttReport> _log = new();
    private readonly MqttReport _report;

    public MessageQueueTests()
    {
        _report = new MqttReport(MqttSamples.Options, _services.GetRequiredService<IMeterFactory>(), _time, _log);
    }

    public void Dispose() => _services.Dispose();

    [TestCase(32, Qos1, 0)]
    [TestCase(200, Qos1, 4)]
    [TestCase(1000, Qos1, 10)]
    [TestCase(1000, MqttQualityOfServiceLevel.AtMostOnce, 0)]
    public async Task TakeAsync_DelaysTheNextBatch_OnlyAsFarAsTheBrokersWindowAllows(int firstBatch, MqttQualityOfServiceLevel level, int delayMs)
    {
        var queue = new MessageQueue(_report, new SteppingClock(_time));
        Add(queue, firstBatch, level);
        Assert.That(await queue.TakeAsync(CancellationToken.None), Has.Count.EqualTo(firstBatch));

        Add(queue, 1, Qos1);
        await queue.TakeAsync(CancellationToken.None);
        Assert.That(_time.GetUtcNow() - _time.Start, Is.EqualTo(TimeSpan.FromMilliseconds(delayMs)));

        _time.Advance(TimeSpan.FromSeconds(1));
        Add(queue, 1, Qos1);
        Assert.That(queue.TakeAsync(CancellationToken.None).IsCompleted, Is.True, "A message after a pause does not wait.");
    }

    [Test]
    public async Task Abandon_DuringABatch_WarnsOfAtMostAThousandRepeats()
    {
        var queue = new MessageQueue(_report, _time);
        Add(queue, 2500, Qos1);
        await queue.TakeAsync(CancellationToken.None);

        queue.Abandon();

        Assert.That(_log.Messages.Single().Message, Does.Contain("may be stored twice: the subscriber stopped during a batch of 1000,"));
    }

    [Test]
    public async Task Add_BeyondTheLimit_LeavesQos1MessagesToTheBroker_AndKeepsLateQos0MessagesThatFit()
    {
        var queue = new MessageQueue(_report, new SteppingClock(_time));
        Add(queue, 33, Qos1, bytes: 1 << 20);
        Add(queue, 1, MqttQualityOfServiceLevel.AtMostOnce, bytes: 1 << 20);
        Add(queue, 1, MqttQualityOfServiceLevel.AtMostOnce);
        Add(queue, 1, Qos1);

        int taken = 0;
        while (await queue.TakeAsync(CancellationToken.None) is [_, ..] batch)
        {
            taken += batch.Count;
        }

        Assert.That((taken, (await queue.TakeLateAsync(CancellationToken.None)).Count, _report.Read().Dropped), Is.EqualTo((31, 1, 1)));
    }

    private static void Add(MessageQueue queue, int count, MqttQualityOfServiceLevel level, int bytes = 0) =>
        Enumerable.Repeat(MqttSamples.Message(level, bytes), count).ToList().ForEach(message => queue.Add(message, isReplay: false));

    /// <summary>Lets the time of each timer pass at once.</summary>
    private sealed class SteppingClock(FakeTimeProvider time) : TimeProvider
    {
        public override long TimestampFrequency => time.TimestampFrequency;

        public override long GetTimestamp() => time.GetTimestamp();

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            time.Advance(dueTime);
            return System.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }
}
