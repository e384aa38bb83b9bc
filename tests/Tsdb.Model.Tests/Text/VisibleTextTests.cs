using Tsdb.Model.Labels;
using Tsdb.Model.Text;

namespace Tsdb.Model.Tests.Text;

public sealed class VisibleTextTests
{
    [TestCase("", "")]
    [TestCase("room 5: 21 °C, größer 日本 👩‍🔬", "room 5: 21 °C, größer 日本 👩‍🔬")]
    [TestCase("\u001b[31mred\u001b[0m", @"\x1b[31mred\x1b[0m")]
    [TestCase("\u009b31m é \u007f", @"\u009b31m é \u007f")]
    [TestCase("a\tb\r\nc\a\0", @"a\tb\r\nc\x07\x00")]
    [TestCase("user\u202etxt.exe\u2028", @"user\u202etxt.exe\u2028")]
    public void Of_AnyText_HasNoControlCharacters(string text, string expected) => Assert.That(VisibleText.Of(text), Is.EqualTo(expected));

    [Test]
    public void ToString_LabelsWithControlCharacters_EscapesThem() =>
        Assert.That(LabelSet.OfMetric("m", ("a", "\u001b]0;x\a\"\\\n")).ToString(), Is.EqualTo("""m{a="\x1b]0;x\x07\"\\\n"}"""));
}
