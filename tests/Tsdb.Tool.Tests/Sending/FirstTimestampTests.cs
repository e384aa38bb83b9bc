using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Sending;

public sealed class FirstTimestampTests
{
    [TestCase("a v=1 1700000000\nb v=1 5\n", 1700000000)]
    [TestCase("# since 1999\n\na v=1\r\n  a v=1  -5 \r\n", -5)]
    [TestCase("CREATE RETENTION POLICY x DURATION 5\na,t=x\\ 7 v=1i 9", 9)]
    [TestCase("a v=\"b 17\" 18", 18)]
    public void TryFind_LinesWithTimestamps_ReturnsFirst(string text, long expected)
    {
        Assert.That(FirstTimestamp.TryFind(System.Text.Encoding.UTF8.GetBytes(text), out long found));
        Assert.That(found, Is.EqualTo(expected));
    }

    [TestCase("")]
    [TestCase("a v=1\n")]
    [TestCase("a v=1 1.5\n")]
    [TestCase("a v=1 99999999999999999999\n")]
    public void TryFind_NoTimestamp_ReturnsFalse(string text) => Assert.That(FirstTimestamp.TryFind(System.Text.Encoding.UTF8.GetBytes(text), out _), Is.False);
}
