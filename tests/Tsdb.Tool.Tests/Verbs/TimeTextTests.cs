using Tsdb.Tool.Verbs;

namespace Tsdb.Tool.Tests.Verbs;

public sealed class TimeTextTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    [TestCase("500ms", 0.5)]
    [TestCase("10s", 10)]
    [TestCase("1.5m", 90)]
    [TestCase("2h", 7200)]
    [TestCase("1d", 86400)]
    [TestCase("1h30m", 5400)]
    [TestCase("1y", 31536000)]
    [TestCase("1w", 604800)]
    public void ParseDuration_ValidText_ReturnsDuration(string text, double seconds) =>
        Assert.That(TimeText.ParseDuration(text).TotalSeconds, Is.EqualTo(seconds));

    [TestCase("")]
    [TestCase("10")]
    [TestCase("s")]
    [TestCase("30m1h")]
    [TestCase("99999999999w")]
    [TestCase("-1h")]
    public void ParseDuration_InvalidText_Throws(string text) =>
        Assert.That(() => TimeText.ParseDuration(text), Throws.TypeOf<FormatException>().With.Message.Contains("is not a duration"));

    [Test]
    public void ParseTime_Milliseconds_ThrowsWithHint() =>
        Assert.That(() => TimeText.ParseTime("1700000000000", Now), Throws.TypeOf<FormatException>().With.Message.Contains("remove the last 3 digits"));

    [TestCase("now", "2026-01-02T03:04:05Z")]
    [TestCase("-1h", "2026-01-02T02:04:05Z")]
    [TestCase("0", "1970-01-01T00:00:00Z")]
    [TestCase("1700000000.5", "2023-11-14T22:13:20.5Z")]
    [TestCase("2016-01-01T00:00:00Z", "2016-01-01T00:00:00Z")]
    [TestCase("2016-01-01T01:00:00+01:00", "2016-01-01T00:00:00Z")]
    [TestCase("2026-03-04 05:06", "2026-03-04T05:06:00Z")]
    [TestCase("2026/03/04", "2026-03-04T00:00:00Z")]
    [TestCase("4 Mar 2026", "2026-03-04T00:00:00Z")]
    [TestCase("12/25/2026", "2026-12-25T00:00:00Z")]
    [TestCase("2016-01-01", "2016-01-01T00:00:00Z")]
    public void ParseTime_ValidText_ReturnsTime(string text, string expected) =>
        Assert.That(TimeText.ParseTime(text, Now), Is.EqualTo(DateTimeOffset.Parse(expected, null)));

    [TestCase("soon")]
    [TestCase("03/04/2026")]
    [TestCase("3.4.2026 10:00")]
    [TestCase("03/04")]
    public void ParseTime_InvalidText_Throws(string text) =>
        Assert.That(() => TimeText.ParseTime(text, Now), Throws.TypeOf<FormatException>().With.Message.Contains("is not a time"));
}
