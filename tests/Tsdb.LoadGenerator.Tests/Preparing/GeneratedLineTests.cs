using Tsdb.LoadGenerator.Preparing;

namespace Tsdb.LoadGenerator.Tests.Preparing;

public sealed class GeneratedLineTests
{
    [Test]
    public void Parse_GeneratedLine_ReturnsItsParts()
    {
        GeneratedLine line = GeneratedLine.Parse("cpu,host=a,arch=x64 user=48i,idle=1.5 7000000000"u8);
        Assert.That((line.Measurement, line.TimestampNs), Is.EqualTo(("cpu", 7_000_000_000L)));
        Assert.That(line.Tags, Is.EqualTo(new[] { ("arch", "x64"), ("host", "a") }));
        Assert.That(line.Numbers, Is.EqualTo(new[] { ("user", 48.0), ("idle", 1.5) }));
    }
}
