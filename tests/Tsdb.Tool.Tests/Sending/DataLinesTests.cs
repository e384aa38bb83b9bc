using System.Text;
using Tsdb.Ingest.Importing;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Sending;

public sealed class DataLinesTests
{
    [TestCase(null, "# a\n\n  # b\nm v=1\r\n\r\n", 1)]
    [TestCase(null, "m s=\"a\n\n# b\"\nm v=1", 2)]
    [TestCase(null, "# TSDB-SAMPLES:{}\n# end\n", 1)]
    [TestCase("PrometheusText", "# TYPE up gauge\n\nup 1", 1)]
    [TestCase("JsonLines", "{}\n\n{}\n", 2)]
    [TestCase("Csv", "id,v\n#1,2\n\n", 2)]
    public void SentLines_OmitCommentsAndBlankLines(string? format, string text, int expected)
    {
        using var chunk = TextChunk.Copy(Encoding.UTF8.GetBytes(text), lineCount: text.Count(character => character == '\n'), sampleCount: 0);
        chunk.Origin = new ChunkOrigin("a", 0, LineProtocolPrecision.Nanoseconds, null) { Format = format is null ? null : Enum.Parse<ImportFormat>(format) };
        var stats = new SendStats();

        stats.AddSent(chunk);

        Assert.That(stats.Lines, Is.EqualTo(expected));
    }
}
