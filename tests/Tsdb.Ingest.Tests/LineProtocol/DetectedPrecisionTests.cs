using System.Globalization;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Ingest.Tests.Testing;
using Tsdb.Model.Time;

namespace Tsdb.Ingest.Tests.LineProtocol;

/// <summary>Detection of the timestamp unit when none is stated.</summary>
public sealed class DetectedPrecisionTests
{
    private static readonly long Now = Timestamps.FromDateTimeOffset(new DateTimeOffset(2026, 12, 20, 10, 0, 0, 500, TimeSpan.Zero));

    private static LineProtocolRequest Request => new() { ReceivedNs = Now, DetectsPrecision = true };

    [TestCase("2000-01-01T00:00:00Z", true)]
    [TestCase("1999-12-31T23:59:59Z", false)]
    [TestCase("2026-12-20T10:00:00Z", true)]
    [TestCase("2026-12-21T23:59:59Z", true, Description = "the end of tomorrow")]
    [TestCase("2026-12-22T00:00:00Z", false)]
    [TestCase("1970-01-01T00:00:00Z", false)]
    [TestCase("1969-12-31T23:59:59Z", false)]
    public void Detect_Date_IsOfItsUnitFrom2000ToTomorrow(string date, bool isDetected)
    {
        long seconds = DateTimeOffset.Parse(date, CultureInfo.InvariantCulture).ToUnixTimeSeconds();

        Assert.That(
            new[] { seconds, seconds * 1000, seconds * 1_000_000, seconds * 1_000_000_000 }.Select(timestamp => LineProtocolPrecisions.Detect(timestamp, Now)),
            Is.EqualTo(isDetected
                ? [LineProtocolPrecision.Seconds, LineProtocolPrecision.Milliseconds, LineProtocolPrecision.Microseconds, LineProtocolPrecision.Nanoseconds]
                : Enumerable.Repeat(LineProtocolPrecision.Nanoseconds, 4)));
    }

    [TestCase("m v=1 1700000000\nm v=2 1700000001", LineProtocolPrecision.Seconds, "m_v 1@1700000000000000000", "m_v 2@1700000001000000000")]
    [TestCase("m v=1 1700000000000", LineProtocolPrecision.Milliseconds, "m_v 1@1700000000000000000")]
    [TestCase("m v=1 1700000000000000", LineProtocolPrecision.Microseconds, "m_v 1@1700000000000000000")]
    [TestCase("m v=1 1700000000000000000\nm v=2 1700000000", null, "m_v 1@1700000000000000000", "m_v 2@1700000000")]
    [TestCase("m v=1 0\nm v=2 1700000000", null, "m_v 1@0", "m_v 2@1700000000")]
    [TestCase("m v=1 -1700000000", null, "m_v 1@-1700000000")]
    [TestCase("m v=1 1700000000000\nm v=2 5", LineProtocolPrecision.Milliseconds, "m_v 1@1700000000000000000", "m_v 2@5000000")]
    public async Task Write_NoUnitStated_TakesThatOfTheFirstTimestamp(string text, LineProtocolPrecision? detected, params string[] samples)
    {
        using var whole = new WriterFixture();
        using var pieces = new WriterFixture();

        Assert.That(whole.Write(text, Request).DetectedPrecision, Is.EqualTo(detected));
        Assert.That(whole.Appender.Samples, Is.EqualTo(samples));
        await pieces.WritePiecesAsync(System.Text.Encoding.UTF8.GetBytes(text), Enumerable.Repeat(3, text.Length), Request);
        Assert.That(pieces.Appender.Samples, Is.EqualTo(samples));
    }

    [Test]
    public void Write_LinesWithoutTimestampAroundTheFirstThatHasOne_GetTheTimeOfReceipt()
    {
        using var fixture = new WriterFixture();

        fixture.Write("m v=1\nm w=2\nm v=3 1700000000\nm x=4", Request);

        Assert.That(fixture.Appender.Samples, Is.EquivalentTo(new[] { $"m_v 1@{Now}", $"m_w 2@{Now}", "m_v 3@1700000000000000000", $"m_x 4@{Now}" }));
    }

    [Test]
    public void Write_UnitStated_IsNotDetected()
    {
        using var fixture = new WriterFixture();

        Assert.That(fixture.Write("m v=1 1700000000000", Request with { DetectsPrecision = false }).DetectedPrecision, Is.Null);
        Assert.That(fixture.Appender.Samples, Is.EqualTo(new[] { "m_v 1@1700000000000" }));
    }
}
