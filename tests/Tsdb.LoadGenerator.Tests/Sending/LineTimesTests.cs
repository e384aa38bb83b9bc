using System.Text;
using Tsdb.LoadGenerator.Sending;

namespace Tsdb.LoadGenerator.Tests.Sending;

public sealed class LineTimesTests
{
    [Test]
    public void Advance_Lines_ShiftsEachTimestamp()
    {
        byte[] lines = Encoding.ASCII.GetBytes("cpu,host=a usage=1 1451606400000000000\ncpu,host=b usage=2i 1451606409999999999\n");
        LineTimes.Advance(lines, 10_800_000_000_001);
        Assert.That(Encoding.ASCII.GetString(lines), Is.EqualTo("cpu,host=a usage=1 1451617200000000001\ncpu,host=b usage=2i 1451617210000000000\n"));
    }

    [TestCase("cpu usage=1\n")]
    [TestCase("cpu,host=a usage=1 1451606400\n")]
    public void Advance_NoNanoseconds_Throws(string lines) =>
        Assert.Throws<FormatException>(() => LineTimes.Advance(Encoding.ASCII.GetBytes(lines), 1));
}
