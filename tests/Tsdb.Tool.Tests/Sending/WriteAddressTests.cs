using Tsdb.Ingest.LineProtocol;
using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Sending;

public sealed class WriteAddressTests
{
    [TestCase("http://server", LineProtocolPrecision.Nanoseconds, null, "http://server/api/v2/write?precision=ns")]
    [TestCase("http://server", LineProtocolPrecision.Microseconds, "a b", "http://server/api/v2/write?precision=us&bucket=a%20b")]
    [TestCase("http://server", LineProtocolPrecision.Hours, "a", "http://server/write?precision=h&db=a")]
    [TestCase("http://server/write", LineProtocolPrecision.Microseconds, "a", "http://server/write?precision=u&db=a")]
    [TestCase("http://server/write?db=mine&precision=s", LineProtocolPrecision.Milliseconds, "a", "http://server/write?db=mine&precision=s")]
    [TestCase("http://server/below/api/v2/write?org=x", LineProtocolPrecision.Seconds, "a", "http://server/below/api/v2/write?org=x&precision=s&bucket=a")]
    [TestCase("http://server/tsdb", LineProtocolPrecision.Seconds, null, "http://server/tsdb/api/v2/write?precision=s")]
    [TestCase("http://server/api/tsdb/?org=x", LineProtocolPrecision.Hours, null, "http://server/api/tsdb/write?org=x&precision=h")]
    public void For_UnspecifiedParameters_AddsThem(string given, LineProtocolPrecision unit, string? database, string expected) =>
        Assert.That(new WriteAddress(new Uri(given)).For(new ChunkOrigin("file", 0, unit, database)).AbsoluteUri, Is.EqualTo(expected));
}
