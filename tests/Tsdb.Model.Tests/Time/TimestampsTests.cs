using Tsdb.Model.Time;

namespace Tsdb.Model.Tests.Time;

public sealed class TimestampsTests
{
    [TestCase(0, ExpectedResult = 0)]
    [TestCase(1_999_999, ExpectedResult = 1)]
    [TestCase(-1, ExpectedResult = -1)]
    [TestCase(-1_000_000, ExpectedResult = -1)]
    [TestCase(-1_000_001, ExpectedResult = -2)]
    [TestCase(long.MinValue, ExpectedResult = -9_223_372_036_855)]
    public long ToMilliseconds_AnyTime_RoundsDown(long timestampNs) => Timestamps.ToMilliseconds(timestampNs);

    [TestCase(1700000000000, ExpectedResult = 1700000000000000000)]
    [TestCase(long.MaxValue, ExpectedResult = long.MaxValue)]
    [TestCase(long.MinValue, ExpectedResult = long.MinValue)]
    public long FromMilliseconds_OutOfRange_Saturates(long milliseconds) => Timestamps.FromMilliseconds(milliseconds);

    [TestCase(1, 2, ExpectedResult = 3)]
    [TestCase(long.MaxValue, 1, ExpectedResult = long.MaxValue)]
    [TestCase(long.MinValue, -1, ExpectedResult = long.MinValue)]
    [TestCase(long.MinValue, long.MaxValue, ExpectedResult = -1)]
    public long AddSaturating_Overflow_Saturates(long timestampNs, long deltaNs) => Timestamps.AddSaturating(timestampNs, deltaNs);

    [Test]
    public void ToDateTimeOffset_BeforeTheEpoch_RoundsDownToTicks() =>
        Assert.That(Timestamps.ToDateTimeOffset(-1), Is.EqualTo(DateTimeOffset.UnixEpoch.AddTicks(-1)));

    [TestCase(0, "1970-01-01T00:00:00Z")]
    [TestCase(1_700_000_000_000_000_001, "2023-11-14T22:13:20.000000001Z")]
    [TestCase(1_700_000_000_250_000_000, "2023-11-14T22:13:20.25Z")]
    [TestCase(-1, "1969-12-31T23:59:59.999999999Z")]
    [TestCase(long.MinValue, "1677-09-21T00:12:43.145224192Z")]
    [TestCase(long.MaxValue, "2262-04-11T23:47:16.854775807Z")]
    public void ToText_AnyTimestamp_IsExact(long timestampNs, string expected) => Assert.That(Timestamps.ToText(timestampNs), Is.EqualTo(expected));
}
