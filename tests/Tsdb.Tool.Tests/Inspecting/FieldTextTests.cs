using Tsdb.Model.Samples;
using Tsdb.Tool.Inspecting;

namespace Tsdb.Tool.Tests.Inspecting;

public sealed class FieldTextTests
{
    [TestCase(0.1, "0.1")]
    [TestCase(-0.0, "-0")]
    [TestCase(double.NaN, "NaN")]
    public void Value_AnyDouble_ReturnsShortestText(double value, string expected) => Assert.That(FieldText.Value(value), Is.EqualTo(expected));

    [Test]
    public void Value_StalenessMarker_ReturnsStale() => Assert.That(FieldText.Value(StalenessMarker.Value), Is.EqualTo("stale"));
}
