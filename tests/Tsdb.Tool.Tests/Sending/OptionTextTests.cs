using Tsdb.Tool.Sending;

namespace Tsdb.Tool.Tests.Sending;

public sealed class OptionTextTests
{
    [TestCase("specify date_order=dmy or time_format=yyyyMMdd", "specify --date-order dmy or --time-format yyyyMMdd")]
    [TestCase("Use replace=true, or format=a:time.", "Use --replace, or --columns a:time.")]
    [TestCase("\"a timezone=b\" has no time zone; specify timezone=ZONE", "\"a timezone=b\" has no time zone; specify --timezone ZONE")]
    [TestCase("use URL/write?precision=s with room=a", "use URL/write?precision=s with room=a")]
    public void Of_Message_NamesOnlyOptions(string message, string expected) => Assert.That(OptionText.Of(message), Is.EqualTo(expected));
}
